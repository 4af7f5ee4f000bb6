using System.Globalization;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// The network of the hosts. Each is a Linux network namespace with a virtual cable to one bridge (the switch), so that any two can be
/// disconnected while clients at the switch reach all. The switch is in the namespace of this process, which must not be the computer's
/// default namespace.
/// </summary>
internal sealed class Lan : IDisposable
{
    private const string Nowhere = "02:00:00:00:00:01";

    private static int s_count;

    /// <summary>
    /// The name of the bridge. Each network gets a new name, because the system deletes the previous network's devices with a delay.
    /// </summary>
    private readonly string _switch = string.Create(
        CultureInfo.InvariantCulture,
        $"wf{Environment.ProcessId % 1_000_000}{(char)('a' + (Interlocked.Increment(ref s_count) % 26))}"
    );

    private readonly string _net = string.Create(
        CultureInfo.InvariantCulture,
        $"10.{Random.Shared.Next(64, 128)}.{Random.Shared.Next(256)}"
    );
    private readonly List<string> _spaces = [];

    /// <exception cref="ProcessFailure">The system does not allow it.</exception>
    public Lan()
    {
        Shell.Run("ip", "link", "add", _switch, "type", "bridge");
        Shell.Run("ip", "addr", "add", $"{_net}.1/24", "dev", _switch);
        Shell.Run("ip", "link", "set", _switch, "up");
    }

    public static bool IsPossible => Tooling.OwnNetwork.IsEntered;

    /// <summary>Connects another host.</summary>
    /// <returns>Its IP address, and the command that starts a program on it.</returns>
    public (string Ip, string[] Launcher) Attach()
    {
        var space = string.Create(CultureInfo.InvariantCulture, $"{_switch}n{_spaces.Count}");
        var ip = IpOf(_spaces.Count);
        Shell.Run("ip", "netns", "add", space);
        _spaces.Add(space);
        Shell.Run("ip", "link", "add", space, "type", "veth", "peer", "name", "eth0", "netns", space);
        Shell.Run("ip", "link", "set", space, "master", _switch, "up");
        Shell.Run("ip", "-n", space, "addr", "add", ip + "/24", "dev", "eth0");
        Shell.Run("ip", "-n", space, "link", "set", "eth0", "up");
        Shell.Run("ip", "-n", space, "link", "set", "lo", "up");
        return (ip, ["ip", "netns", "exec", space]);
    }

    /// <summary>Drops all packets between two hosts from now on. The hosts are not notified.</summary>
    public void Cut(int one, int other)
    {
        Shell.Run("ip", "-n", _spaces[one], "neigh", "replace", IpOf(other), "lladdr", Nowhere, "dev", "eth0", "nud", "permanent");
        Shell.Run("ip", "-n", _spaces[other], "neigh", "replace", IpOf(one), "lladdr", Nowhere, "dev", "eth0", "nud", "permanent");
    }

    public void Mend(int one, int other)
    {
        Shell.Run("ip", "-n", _spaces[one], "neigh", "del", IpOf(other), "dev", "eth0");
        Shell.Run("ip", "-n", _spaces[other], "neigh", "del", IpOf(one), "dev", "eth0");
    }

    public void Dispose()
    {
        _spaces.ForEach(static space => Shell.TryRun("ip", "netns", "del", space));
        Shell.TryRun("ip", "link", "del", _switch);
    }

    private string IpOf(int host) => string.Create(CultureInfo.InvariantCulture, $"{_net}.{host + 2}");
}
