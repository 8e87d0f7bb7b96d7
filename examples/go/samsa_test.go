package orders

import (
	"encoding/json"
	"os/exec"
	"sync"
	"testing"
)

// params are the named parameters of a method. "samsa docs testing-other-languages" lists them.
type params map[string]any

// cluster is a Kafka cluster that runs in a "samsa test-cluster" process.
type cluster struct {
	Brokers []string

	mu        sync.Mutex
	requests  *json.Encoder
	responses *json.Decoder
}

// startKafka starts a cluster that ends with the test, even if the test is killed.
func startKafka(t testing.TB, options params) *cluster {
	t.Helper()
	cmd := exec.Command("samsa", "test-cluster")
	cmd.Stderr = t.Output()
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatalf("install Samsa, and put samsa on the PATH: %v", err)
	}
	t.Cleanup(func() {
		// The process deletes its files and exits when its stdin closes.
		stdin.Close()
		if err := cmd.Wait(); err != nil {
			t.Errorf("samsa test-cluster: %v", err)
		}
	})
	kafka := &cluster{requests: json.NewEncoder(stdin), responses: json.NewDecoder(stdout)}
	kafka.call(t, "startKafka", options, kafka)
	return kafka
}

// call runs a method, and decodes its result into result unless that is nil. An error fails the test.
func (c *cluster) call(t testing.TB, method string, p params, result any) {
	t.Helper()
	// Only one call is in flight, so all requests can have the same ID.
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.requests.Encode(params{"id": 1, "method": method, "params": p}); err != nil {
		t.Fatalf("%s: cannot send the request: %v", method, err)
	}
	var response struct {
		Result json.RawMessage
		Error  *struct{ Code, Message string }
	}
	if err := c.responses.Decode(&response); err != nil {
		t.Fatalf("%s: no response from samsa test-cluster: %v", method, err)
	}
	if response.Error != nil {
		t.Fatalf("%s: %s", response.Error.Code, response.Error.Message)
	}
	if result == nil {
		return
	}
	if err := json.Unmarshal(response.Result, result); err != nil {
		t.Fatalf("%s: %v", method, err)
	}
}
