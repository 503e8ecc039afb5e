// One node of plain memberlist, which prints whom it sees and whom it has lost. memberlist.py builds it.
package main

import (
	"fmt"
	"io"
	"os"
	"strconv"

	"github.com/hashicorp/memberlist"
)

type printer struct{}

func (printer) NotifyJoin(who *memberlist.Node)   { fmt.Println("sees", who.Name) }
func (printer) NotifyLeave(who *memberlist.Node)  { fmt.Println("failed", who.Name) }
func (printer) NotifyUpdate(who *memberlist.Node) {}

// Arguments: name, address, port, and the address of a seed if there is one.
func main() {
	how := memberlist.DefaultLANConfig()
	how.Name = os.Args[1]
	how.BindAddr = os.Args[2]
	how.BindPort, _ = strconv.Atoi(os.Args[3])
	how.AdvertisePort = how.BindPort
	how.Events = printer{}
	how.LogOutput = io.Discard
	node, err := memberlist.Create(how)
	if err == nil && len(os.Args) > 4 {
		_, err = node.Join(os.Args[4:])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Printf("ready %s:%d\n", how.BindAddr, how.BindPort)
	select {}
}
