// Broadcast by flooding: each new value goes to every neighbour at once, and again until it is acknowledged.
package main

import (
	"time"

	"example.com/nodes/node"
)

type delivery struct {
	peer  string
	value int
}

func main() {
	var n node.Node
	var neighbours []string
	values, seen, pending := []int{}, map[int]bool{}, map[delivery]bool{}
	forward := func(d delivery) { n.Send(d.peer, node.Body{"type": "gossip", "message": d.value}) }
	go func() {
		for range time.Tick(time.Second) {
			n.Lock()
			for d := range pending {
				forward(d)
			}
			n.Unlock()
		}
	}()
	n.Run(func(src string, request node.Request) node.Body {
		switch request.Type {
		case "topology":
			neighbours = request.Topology[n.ID]
		case "read":
			return node.Body{"messages": values}
		case "gossip_ok":
			delete(pending, delivery{src, request.Message})
			return nil
		case "broadcast", "gossip":
			if !seen[request.Message] {
				seen[request.Message], values = true, append(values, request.Message)
				for _, peer := range neighbours {
					if d := (delivery{peer, request.Message}); peer != src {
						pending[d] = true
						forward(d)
					}
				}
			}
		}
		if request.Type == "gossip" {
			return node.Body{"message": request.Message}
		}
		return node.Body{}
	})
}
