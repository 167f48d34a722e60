// Writes its own stack to a file, through inlined calls, a closure and a goroutine.
package main

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"time"
)

var log *os.File

func stack() string {
	addresses := make([]uintptr, 32)
	frames := runtime.CallersFrames(addresses[:runtime.Callers(2, addresses)])
	var own []string
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if strings.HasPrefix(frame.Function, "main.") {
			own = append(own, fmt.Sprintf("teller.go:%d", frame.Line))
		}
	}
	time.Sleep(10 * time.Millisecond)
	return strings.Join(own, " ")
}

func tell() {
	log.WriteString(stack())
}

func inlined() { tell() }

func main() {
	log, _ = os.Create("log")
	time.Sleep(2 * time.Second)
	tell()
	inlined()
	go func() {
		inlined()
		time.Sleep(time.Second)
	}()
	time.Sleep(99 * time.Second)
}
