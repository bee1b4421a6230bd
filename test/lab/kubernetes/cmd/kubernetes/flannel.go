package main

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/vishvananda/netlink"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
)

// The device, port and overhead of Flannel's VXLAN backend, the default of both RKE2 and K3s.
const (
	vxlanDevice   = "flannel.1"
	vxlanPort     = 8472
	vxlanOverhead = 50
)

const cniConfig = `{"name": "cbr0", "cniVersion": "1.0.0", "plugins": [
  {"type": "bridge", "bridge": "cni0", "mtu": %d, "isDefaultGateway": true, "hairpinMode": true,
   "ipam": {"type": "host-local", "ranges": [[{"subnet": "%s"}]]}},
  {"type": "portmap", "capabilities": {"portMappings": true}}
]}
`

// newFlannelCommand returns the pod network: a bridge on each node, and a VXLAN tunnel to every other node.
func newFlannelCommand() *cobra.Command {
	command := &cobra.Command{Use: "flannel", SilenceUsage: true, Args: cobra.NoArgs}
	kubeconfig := command.Flags().String("kubeconfig", "", "A login that may watch all nodes.")
	name := command.Flags().String("node-name", "", "The name of this node.")
	configFile := command.Flags().String("cni-config", "", "The CNI configuration to write. The node is not Ready without it.")
	command.RunE = func(*cobra.Command, []string) error { return runFlannel(*kubeconfig, *name, *configFile) }
	return command
}

func runFlannel(kubeconfig, name, configFile string) error {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	factory := informers.NewSharedInformerFactory(kubernetes.NewForConfigOrDie(config), 0)
	nodes := factory.Core().V1().Nodes()
	changed := make(chan struct{}, 1)
	notify := func(any) {
		select {
		case changed <- struct{}{}:
		default:
		}
	}
	handler := cache.ResourceEventHandlerFuncs{AddFunc: notify, DeleteFunc: notify, UpdateFunc: func(_, node any) { notify(node) }}
	if _, err := nodes.Informer().AddEventHandler(handler); err != nil {
		return err
	}
	factory.Start(nil)
	factory.WaitForCacheSync(nil)
	for {
		all, _ := nodes.Lister().List(labels.Everything())
		peers := peersOf(all)
		if own, registered := peers[name]; registered {
			delete(peers, name)
			if err := connect(own, peers, configFile); err != nil {
				klog.ErrorS(err, "Failed to set up the pod network")
			}
		}
		select {
		case <-changed:
		case <-time.After(10 * time.Second):
		}
	}
}

type peer struct {
	address net.IP
	pods    *net.IPNet
}

// mac is derived from the pod network, so that nodes need not exchange it.
func (p peer) mac() net.HardwareAddr {
	return append(net.HardwareAddr{0x02, 0x42}, p.pods.IP.To4()...)
}

func peersOf(nodes []*core.Node) map[string]peer {
	peers := map[string]peer{}
	for _, node := range nodes {
		_, pods, err := net.ParseCIDR(node.Spec.PodCIDR)
		for _, address := range node.Status.Addresses {
			if ip := net.ParseIP(address.Address).To4(); err == nil && address.Type == core.NodeInternalIP && ip != nil {
				peers[node.Name] = peer{ip, pods}
			}
		}
	}
	return peers
}

func connect(own peer, others map[string]peer, configFile string) error {
	link, err := ensureDevice(own)
	if err != nil {
		return err
	}
	index := link.Attrs().Index
	var problems []error
	desired := map[string]bool{}
	for _, other := range others {
		desired[other.pods.String()] = true
		neighbour := netlink.Neigh{LinkIndex: index, State: netlink.NUD_PERMANENT, IP: other.pods.IP, HardwareAddr: other.mac()}
		forwarding := neighbour
		forwarding.Family, forwarding.Flags, forwarding.IP = syscall.AF_BRIDGE, netlink.NTF_SELF, other.address
		route := netlink.Route{LinkIndex: index, Dst: other.pods, Gw: other.pods.IP, Flags: int(netlink.FLAG_ONLINK)}
		problems = append(problems, netlink.NeighSet(&neighbour), netlink.NeighSet(&forwarding), netlink.RouteReplace(&route))
	}
	routes, err := netlink.RouteList(link, netlink.FAMILY_V4)
	for _, route := range routes {
		if !desired[route.Dst.String()] {
			problems = append(problems, netlink.RouteDel(&route))
		}
	}
	return errors.Join(append(problems, err, writeIfChanged(configFile, fmt.Sprintf(cniConfig, link.Attrs().MTU, own.pods)))...)
}

func ensureDevice(own peer) (netlink.Link, error) {
	if link, err := netlink.LinkByName(vxlanDevice); err == nil {
		if link.Attrs().HardwareAddr.String() == own.mac().String() {
			return link, nil
		}
		// The node registered again and got another pod network.
		if err := netlink.LinkDel(link); err != nil {
			return nil, err
		}
	}
	parent, err := deviceWith(own.address)
	if err != nil {
		return nil, err
	}
	link := &netlink.Vxlan{
		LinkAttrs: netlink.LinkAttrs{Name: vxlanDevice, HardwareAddr: own.mac(), MTU: parent.MTU - vxlanOverhead},
		VxlanId:   1, Port: vxlanPort, SrcAddr: own.address, VtepDevIndex: parent.Index,
	}
	if err := netlink.LinkAdd(link); err != nil {
		return nil, err
	}
	address := netlink.Addr{IPNet: &net.IPNet{IP: own.pods.IP, Mask: net.CIDRMask(32, 32)}}
	return link, errors.Join(netlink.AddrAdd(link, &address), netlink.LinkSetUp(link))
}

func deviceWith(ip net.IP) (*net.Interface, error) {
	addresses, err := netlink.AddrList(nil, netlink.FAMILY_V4)
	for _, address := range addresses {
		if address.IP.Equal(ip) {
			return net.InterfaceByIndex(address.LinkIndex)
		}
	}
	return nil, errors.Join(err, fmt.Errorf("no device has the address %s", ip))
}

// writeIfChanged renames the file into place, because containerd reads it as soon as it appears.
func writeIfChanged(path, text string) error {
	if old, _ := os.ReadFile(path); string(old) == text {
		return nil
	}
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path+".new", []byte(text), 0o644), os.Rename(path+".new", path))
}
