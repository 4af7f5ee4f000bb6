// The load of CoreBench on etcd/raft: rival MEMBERS BATCH SECONDS RUNS prints the best time of a command in nanoseconds.
package main

import (
	"fmt"
	"io"
	"log"
	"math"
	"os"
	"strings"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

type member struct {
	node    *raft.RawNode
	log     *raft.MemoryStorage
	applied int
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func start(count int) []*member {
	first := pb.SnapshotMetadata{Index: 1, Term: 1}
	for i := range count {
		first.ConfState.Voters = append(first.ConfState.Voters, uint64(i+1))
	}
	var all []*member
	for _, id := range first.ConfState.Voters {
		storage := raft.NewMemoryStorage()
		must(storage.ApplySnapshot(pb.Snapshot{Metadata: first}))
		node, err := raft.NewRawNode(&raft.Config{
			ID: id, ElectionTick: 10, HeartbeatTick: 1, Storage: storage, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256,
			Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
		})
		must(err)
		all = append(all, &member{node: node, log: storage})
	}
	must(all[0].node.Campaign())
	settle(all)
	return all
}

func settle(all []*member) {
	for busy := true; busy; {
		busy = false
		for _, one := range all {
			if !one.node.HasReady() {
				continue
			}
			busy = true
			ready := one.node.Ready()
			must(one.log.Append(ready.Entries))
			for _, message := range ready.Messages {
				must(all[message.To-1].node.Step(message))
			}
			one.node.Advance(ready)
			for _, entry := range ready.CommittedEntries {
				one.applied += min(1, len(entry.Data))
				if entry.Index%16384 == 0 {
					must(one.log.Compact(entry.Index - 2048))
				}
			}
		}
	}
}

func main() {
	var members, size, runs, proposed int
	var seconds float64
	_, err := fmt.Sscan(strings.Join(os.Args[1:], " "), &members, &size, &seconds, &runs)
	must(err)
	all, batch, best := start(members), make([]pb.Entry, size), math.Inf(1)
	for i := range batch {
		batch[i].Data = make([]byte, 16)
	}
	for range runs {
		before, began := proposed, time.Now()
		for time.Since(began).Seconds() < seconds {
			for range 64 {
				must(all[0].node.Step(pb.Message{Type: pb.MsgProp, From: 1, Entries: batch}))
				settle(all)
				proposed += size
			}
		}
		best = min(best, float64(time.Since(began).Nanoseconds())/float64(proposed-before))
	}
	for _, one := range all {
		if one.applied != proposed {
			panic("a member has not applied all commands")
		}
	}
	fmt.Println(best)
}
