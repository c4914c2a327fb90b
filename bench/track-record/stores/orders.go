// The client of orders.c, for bbolt.
package main

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"os"

	bolt "go.etcd.io/bbolt"
)

func require(isTrue bool, problem any) {
	if !isTrue {
		fmt.Println("failed:", problem)
		os.Exit(1)
	}
}

func countOrders(tx *bolt.Tx) int {
	for problem := range tx.Check() {
		require(false, problem)
	}
	records := tx.Bucket([]byte("records"))
	for order := 1; records != nil; order++ {
		value := records.Get(fmt.Append(nil, "a", order))
		require(bytes.Equal(value, records.Get(fmt.Append(nil, "b", order))), "an order is incomplete")
		if value == nil {
			return order - 1
		}
		require(bytes.Count(value, []byte{byte(order)}) == len(value), "an order is damaged")
	}
	return 0
}

func main() {
	db, err := bolt.Open("store", 0o644, &bolt.Options{NoSync: os.Getenv("UNSAFE") != ""})
	require(err == nil, err)
	defer db.Close()
	var stored, acknowledged int
	db.View(func(tx *bolt.Tx) error { stored = countOrders(tx); return nil })
	if os.Args[1] != "add" {
		fmt.Scan(&acknowledged)
		require(stored >= max(1, acknowledged), "an order is missing")
		return
	}
	random := make([]byte, 2)
	rand.Read(random)
	value := bytes.Repeat([]byte{byte(stored + 1)}, 1+(int(random[0])<<8+int(random[1]))%6000)
	err = db.Update(func(tx *bolt.Tx) error {
		records, _ := tx.CreateBucketIfNotExists([]byte("records"))
		records.Put(fmt.Append(nil, "a", stored+1), value)
		return records.Put(fmt.Append(nil, "b", stored+1), value)
	})
	require(err == nil, err)
	fmt.Println(stored + 1)
}
