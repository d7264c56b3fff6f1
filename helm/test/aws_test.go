package helmtest

import (
	"os"
	"regexp"
	"slices"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

func TestPort80IsOpenOnlyToTheAddressOfTheChosenIdentity(t *testing.T) {
	for identity, expected := range map[string][]string{
		"":             nil,
		"podIdentity":  {"169.254.170.23/32", "fd00:ec2::23/128"},
		"instanceRole": {"169.254.169.254/32", "fd00:ec2::254/128"},
	} {
		var policy networkingv1.NetworkPolicy
		objects := render(t, "gpu-eks", "--set", "networkPolicy.awsIdentity="+identity)
		decode(t, find(t, objects, "NetworkPolicy", release+"-flowcut"), &policy)
		var open []string
		for _, rule := range policy.Spec.Egress {
			if !slices.ContainsFunc(rule.Ports, func(port networkingv1.NetworkPolicyPort) bool { return port.Port.IntValue() == 80 }) {
				continue
			}
			if len(rule.To) == 0 || len(rule.Ports) > 1 {
				t.Errorf("%q opens too much: %v", identity, rule)
			}
			for _, peer := range rule.To {
				open = append(open, peer.IPBlock.CIDR)
			}
		}
		if !slices.Equal(open, expected) {
			t.Errorf("%q opens %v", identity, open)
		}
	}
}

func TestTheWorkersOfTheEksExampleFitTheDisksOfItsNodes(t *testing.T) {
	nodes, err := os.ReadFile(chart + "/../karpenter/nodes.yaml")
	if err != nil {
		t.Fatal(err)
	}
	disk := resource.MustParse(string(regexp.MustCompile(`volumeSize: (\w+)`).FindSubmatch(nodes)[1]))
	// The kubelet keeps a tenth free, and the system and the CUDA image need room too.
	room := disk.Value()*9/10 - 30<<30
	for _, pool := range []string{"cpu", "gpu", "ondemand"} {
		worker := workerOf(t, render(t, "gpu-eks"), release+"-flowcut-"+pool)
		if asked := worker.Spec.Containers[0].Resources.Requests.StorageEphemeral(); asked.IsZero() || asked.Value() > room {
			t.Errorf("the pool %s asks for %v of %v", pool, asked, &disk)
		}
	}
}
