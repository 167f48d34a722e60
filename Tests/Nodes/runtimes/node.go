package main

import (
	"bufio"
	"fmt"
	"os"
	"strings"
	"time"
)

func main() {
	swap := strings.NewReplacer(`"src"`, `"dest"`, `"dest"`, `"src"`, `"msg_id"`, `"in_reply_to"`,
		`:"init"`, `:"init_ok"`, `:"echo"`, `:"echo_ok"`)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		line, delay := lines.Text(), time.Duration(0)
		if strings.Contains(line, `"echo"`) {
			delay = 50 * time.Millisecond
		}
		time.AfterFunc(delay, func() { fmt.Println(swap.Replace(line)) })
	}
}
