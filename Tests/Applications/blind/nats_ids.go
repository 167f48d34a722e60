// A service that hands out IDs over NATS: `nats_ids service`; else its driver for `unique-ids`.
// FOREVER lifts the limit on attempts to reconnect.
package main

import (
	"log"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nuid"
)

func logClosed(conn *nats.Conn) {
	for range time.Tick(5 * time.Second) {
		log.Print("closed for good: ", conn.LastError())
	}
}

func connect() (*nats.Conn, error) {
	options := []nats.Option{nats.ClosedHandler(logClosed)}
	if os.Getenv("FOREVER") != "" {
		options = append(options, nats.MaxReconnects(-1))
	}
	return nats.Connect("nats://broker", options...)
}

func answer(request *nats.Msg) {
	if err := request.Respond([]byte(nuid.Next())); err != nil {
		log.Print(err)
	}
}

func runService() {
	conn, err := connect()
	if err == nil {
		_, err = conn.QueueSubscribe("ids", "service", answer)
	}
	if err != nil {
		log.Fatal(err)
	}
	log.Print("subscribed")
	select {}
}

func main() {
	if len(os.Args) > 1 {
		runService()
	}
	var conn *nats.Conn
	serve(func(request, reply body) (err error) {
		if request["type"] != "generate" {
			return nil
		}
		if conn == nil {
			if conn, err = connect(); err != nil {
				return err
			}
		}
		response, err := conn.Request("ids", nil, nats.DefaultTimeout)
		if err == nil {
			reply["id"] = string(response.Data)
		}
		return err
	})
}
