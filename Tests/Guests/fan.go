// An HTTP server, or with an argument its client: ten goroutines fetch the order of a map.
package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"sync"
)

func order(reply http.ResponseWriter, _ *http.Request) {
	members := map[int]bool{}
	for number := 0; number < 20; number++ {
		members[number] = true
	}
	for number := range members {
		fmt.Fprint(reply, " ", number)
	}
}

func fetch(url string, done *sync.WaitGroup) {
	defer done.Done()
	reply, err := http.Get(url)
	if err != nil {
		log.Fatal(err)
	}
	defer reply.Body.Close()
	body, _ := io.ReadAll(reply.Body)
	fmt.Printf("order%s\n", body)
}

func main() {
	if len(os.Args) == 1 {
		log.Fatal(http.ListenAndServe(":7000", http.HandlerFunc(order)))
	}
	var done sync.WaitGroup
	for client := 0; client < 10; client++ {
		done.Add(1)
		go fetch(os.Args[1], &done)
	}
	done.Wait()
}
