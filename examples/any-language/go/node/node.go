// Package node speaks Maelstrom's protocol on stdin and stdout.
package node

import (
	"encoding/json"
	"log"
	"os"
	"sync"
)

// Request has the fields of all messages that the examples receive.
type Request struct {
	Type     string              `json:"type"`
	MsgID    int                 `json:"msg_id"`
	NodeID   string              `json:"node_id"`
	Topology map[string][]string `json:"topology"`
	Message  int                 `json:"message"`
}

// Body is the body of a message to send.
type Body map[string]any

// Node is one server. Its lock is held while a handler runs.
type Node struct {
	sync.Mutex
	ID string
}

// Send writes a message; call it with the lock held.
func (n *Node) Send(dest string, body Body) {
	if err := json.NewEncoder(os.Stdout).Encode(Body{"src": n.ID, "dest": dest, "body": body}); err != nil {
		log.Fatal(err)
	}
}

// Run handles each message in a goroutine of its own, and replies with the handler's result unless that is nil.
func (n *Node) Run(handle func(src string, request Request) Body) {
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var message struct {
			Src  string  `json:"src"`
			Body Request `json:"body"`
		}
		if err := input.Decode(&message); err != nil {
			log.Fatal(err)
		}
		go func() {
			n.Lock()
			defer n.Unlock()
			reply := Body{}
			if message.Body.Type == "init" {
				n.ID = message.Body.NodeID
			} else if reply = handle(message.Src, message.Body); reply == nil {
				return
			}
			reply["type"], reply["in_reply_to"] = message.Body.Type+"_ok", message.Body.MsgID
			n.Send(message.Src, reply)
		}()
	}
}
