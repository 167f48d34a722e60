// Has one entry of robfig/cron, for `scheduled-jobs`.
package main

import (
	"fmt"
	"log"
	"os"

	"github.com/robfig/cron"
)

func main() {
	events, err := os.OpenFile(os.Getenv("ORRERY_EVENTS"), os.O_APPEND|os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		log.Fatal(err)
	}
	scheduler := cron.New(cron.WithSeconds())
	if _, err := scheduler.AddFunc("*/2 * * * * *", func() { fmt.Fprintln(events, "fire") }); err != nil {
		log.Fatal(err)
	}
	log.Print("the scheduler runs")
	scheduler.Run()
}
