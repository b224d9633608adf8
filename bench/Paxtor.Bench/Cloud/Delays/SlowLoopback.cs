using System.Diagnostics;
using Paxtor.Bench.Peers;

namespace Paxtor.Bench.Cloud;

/// <summary>
/// Moves the calling thread into a new network namespace, where each packet to 127.0.0.1 leaves through a TUN device
/// and returns later. Many kernels of virtual machines lack netem.
/// </summary>
internal static class SlowLoopback
{
    private const int NewNetwork = 0x40000000;
    private const int ReadWriteCloseOnExec = 0x80002;
    private const uint SetInterface = 0x400454ca;
    private const short TunWithoutHeader = 0x1001;

    private const string Routes = """
        PATH=$PATH:/usr/sbin
        echo 1 >/proc/sys/net/ipv4/conf/slow/route_localnet
        echo 1 >/proc/sys/net/ipv4/conf/slow/accept_local
        echo 0 >/proc/sys/net/ipv4/conf/slow/rp_filter
        echo 0 >/proc/sys/net/ipv4/conf/all/rp_filter
        ip link set lo up
        ip link set slow up mtu 9000 txqueuelen 10000
        ip route add 127.0.0.1 dev slow src 127.0.0.1 table 1
        ip rule add priority 1 iif lo ipproto tcp table 1
        ip rule add priority 2 table local
        ip rule delete priority 0
        """;

    public static void Enter(TimeSpan roundTrip)
    {
        Kernel.Check(Kernel.Unshare(NewNetwork));
        int device = Kernel.Check(Kernel.Open("/dev/net/tun", ReadWriteCloseOnExec));
        byte[] request = new byte[40];
        "slow"u8.CopyTo(request);
        BitConverter.GetBytes(TunWithoutHeader).CopyTo(request, 16);
        Kernel.Check(Kernel.Control(device, SetInterface, request));
        using Process routes = Process.Start("sh", ["-ec", Routes]);
        routes.WaitForExit();
        if (routes.ExitCode != 0)
            throw new PeerMissingException("--cloud cannot set up its routes. It needs: apt-get install iproute2");

        byte[] buffer = new byte[ushort.MaxValue];
        DelayLine.Start(
            device,
            roundTrip / 2,
            () => buffer[..Kernel.Check(Kernel.Read(device, buffer, buffer.Length))],
            packet => Kernel.Check(Kernel.Write(device, packet, packet.Length))
        );
    }
}
