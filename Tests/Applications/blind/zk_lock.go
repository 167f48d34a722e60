// A driver for `lock` with go-zookeeper's lock. The version of the lock's parent node is the fencing token.
package main

import (
	"log"
	"sync"
	"time"

	"github.com/samuel/go-zookeeper/zk"
)

var (
	conn     *zk.Conn
	held     *zk.Lock
	watching sync.Once
)

// logOrphans relies on this process making one attempt at a time: a second node of its session is left over.
func logOrphans() {
	for range time.Tick(5 * time.Second) {
		children, _, _ := conn.Children("/lock")
		own := 0
		for _, child := range children {
			exists, stat, err := conn.Exists("/lock/" + child)
			if err == nil && exists && stat.EphemeralOwner == conn.SessionID() {
				own++
			}
		}
		if own > 1 {
			log.Print("an attempt that failed is still a contender")
		}
	}
}

// release tries until it succeeds, so that the driver itself leaves no contender.
func release() {
	for held != nil {
		if err := held.Unlock(); err == nil || err == zk.ErrNoNode {
			held = nil
		} else {
			time.Sleep(time.Second)
		}
	}
}

func acquire() (token int32, err error) {
	if conn == nil {
		if conn, _, err = zk.Connect([]string{"zookeeper"}, 10*time.Second); err != nil {
			return 0, err
		}
	}
	release()
	lock := zk.NewLock(conn, "/lock", zk.WorldACL(zk.PermAll))
	if err := lock.Lock(); err != nil {
		watching.Do(func() { go logOrphans() })
		return 0, err
	}
	held = lock
	stat, err := conn.Set("/lock", nil, -1)
	if err != nil {
		release()
		return 0, err
	}
	return stat.Version, nil
}

func main() {
	serve(func(request, reply body) (err error) {
		switch request["type"] {
		case "acquire":
			reply["token"], err = acquire()
		case "work":
			time.Sleep(time.Duration(request["ms"].(float64)) * time.Millisecond)
		case "release":
			release()
		}
		return err
	})
}
