// A TCP proxy on loopback that adds a delay to each round trip. It holds back what the client sends.
package main

import (
	"bytes"
	"flag"
	"io"
	"net"
	"os"
	"runtime"
	"time"

	"golang.org/x/sys/unix"

	. "peers/tally"
)

type packet struct {
	due  time.Time
	data []byte
}

// sendWhenDue uses a timer of the kernel, because time.Sleep can be a millisecond late.
func sendWhenDue(packets <-chan packet, server net.Conn) {
	defer server.Close()
	descriptor := Must(unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK))
	timer, expirations := os.NewFile(uintptr(descriptor), "timer"), make([]byte, 8)
	defer timer.Close()
	for each := range packets {
		if wait := time.Until(each.due); wait > 0 {
			Check(unix.TimerfdSettime(descriptor, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(wait))}, nil))
			Must(timer.Read(expirations))
		}
		_, _ = server.Write(each.data) // The other direction notices a closed connection.
	}
}

func serve(client, server net.Conn, delay time.Duration) {
	packets, buffer := make(chan packet, 256), make([]byte, 64<<10)
	defer close(packets)
	go sendWhenDue(packets, server)
	go func() {
		_, _ = io.Copy(client, server)
		client.Close()
	}()
	for {
		size, err := client.Read(buffer)
		if err != nil {
			return
		}
		packets <- packet{time.Now().Add(delay), bytes.Clone(buffer[:size])}
	}
}

func main() {
	port, to, delay := flag.String("port", "", ""), flag.String("to", "", "the server's port"), flag.Duration("delay", 0, "")
	flag.Parse()
	runtime.GOMAXPROCS(1) // Further threads would spin, and take CPU time from the contestants.
	listener := Must(net.Listen("tcp", "127.0.0.1:"+*port))
	for {
		client := Must(listener.Accept())
		go serve(client, Must(net.Dial("tcp", "127.0.0.1:"+*to)), *delay)
	}
}
