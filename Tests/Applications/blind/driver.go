// What the drivers in Go share: the loop that answers Orrery's requests.
package main

import (
	"encoding/json"
	"log"
	"os"
)

type body = map[string]any

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body body   `json:"body"`
}

// serve lets perform fill in each reply. After an error the outcome is unknown.
func serve(perform func(request, reply body) error) {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var request message
		if in.Decode(&request) != nil {
			return
		}
		reply := body{"type": request.Body["type"].(string) + "_ok"}
		if err := perform(request.Body, reply); err != nil {
			log.Print(err)
			reply = body{"type": "error", "code": 13, "text": err.Error()}
		}
		reply["in_reply_to"] = request.Body["msg_id"]
		if err := out.Encode(message{request.Dest, request.Src, reply}); err != nil {
			log.Fatal(err)
		}
	}
}
