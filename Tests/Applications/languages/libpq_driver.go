// A driver for `set` whose queries have a deadline of 2 s. READ_TIMEOUT gives each read of a socket that deadline too.
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"net"
	"os"
	"time"

	"github.com/lib/pq"
)

const deadline = 2 * time.Second

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

type timedConn struct{ net.Conn }

func (conn timedConn) Read(buffer []byte) (int, error) {
	if err := conn.SetReadDeadline(time.Now().Add(deadline)); err != nil {
		return 0, err
	}
	return conn.Conn.Read(buffer)
}

type timedDialer struct{}

func (dialer timedDialer) Dial(network, address string) (net.Conn, error) {
	return dialer.DialTimeout(network, address, deadline)
}

func (timedDialer) DialTimeout(network, address string, timeout time.Duration) (net.Conn, error) {
	conn, err := net.DialTimeout(network, address, timeout)
	return timedConn{conn}, err
}

func perform(db *sql.DB, request, reply map[string]any) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	switch request["type"] {
	case "add":
		_, err = db.ExecContext(ctx, "INSERT INTO elements VALUES ($1)", int(request["element"].(float64)))
	case "read":
		var text []byte
		err = db.QueryRowContext(ctx, "SELECT coalesce(json_agg(element), '[]') FROM elements").Scan(&text)
		reply["value"] = json.RawMessage(text)
	}
	return err
}

func main() {
	connector, err := pq.NewConnector("host=postgres user=postgres sslmode=disable connect_timeout=3")
	if err != nil {
		log.Fatal(err)
	}
	if os.Getenv("READ_TIMEOUT") != "" {
		connector.Dialer(timedDialer{})
	}
	db := sql.OpenDB(connector)
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var request message
		if in.Decode(&request) != nil {
			return
		}
		reply := map[string]any{"type": request.Body["type"].(string) + "_ok"}
		if err := perform(db, request.Body, reply); err != nil {
			reply = map[string]any{"type": "error", "code": 13, "text": err.Error()}
		}
		reply["in_reply_to"] = request.Body["msg_id"]
		if err := out.Encode(message{request.Dest, request.Src, reply}); err != nil {
			log.Fatal(err)
		}
	}
}
