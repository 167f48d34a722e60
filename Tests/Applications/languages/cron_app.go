// Has one entry of robfig/cron, for `scheduled-jobs`.
package main

import (
	"fmt"
	"log"
	"os"
	"time"

	"github.com/robfig/cron"
)

// Tells a clock that has stepped back from other causes of a stall. It judges nothing.
func logSteps() {
	for {
		before := time.Now().Unix()
		time.Sleep(2 * time.Second)
		if time.Now().Unix() < before {
			log.Print("the clock has stepped back")
		}
	}
}

func main() {
	events, err := os.OpenFile(os.Getenv("ORRERY_EVENTS"), os.O_APPEND|os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		log.Fatal(err)
	}
	scheduler := cron.New(cron.WithSeconds())
	if _, err := scheduler.AddFunc("*/2 * * * * *", func() { fmt.Fprintln(events, "fire") }); err != nil {
		log.Fatal(err)
	}
	scheduler.Start()
	log.Print("the scheduler runs")
	logSteps()
}
