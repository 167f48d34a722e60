// Unique IDs from the node's name and the time. They collide unless it is started with the argument `fixed`.
package main

import (
	"fmt"
	"os"
	"time"

	"example.com/nodes/node"
)

func main() {
	fixed := len(os.Args) > 1 && os.Args[1] == "fixed"
	var n node.Node
	var last int64
	n.Run(func(src string, request node.Request) node.Body {
		// The bug: two requests can fall into one millisecond.
		stamp := time.Now().UnixMilli()
		if fixed && stamp <= last {
			stamp = last + 1
		}
		last = stamp
		return node.Body{"id": fmt.Sprintf("%s-%d", n.ID, stamp)}
	})
}
