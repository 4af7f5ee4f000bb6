using Wetware.Tooling.Processes;

namespace Wetware.Cli.Tests.Addresses;

/// <summary>
/// Three network namespaces. The middle one is connected to each of the others and forwards nothing, so the outer ones cannot reach each
/// other. Needs root.
/// </summary>
internal sealed class Namespaces : IDisposable
{
    private readonly string _name = "ww" + Guid.NewGuid().ToString("N")[..8];

    public Namespaces()
    {
        Run("netns", "add", Middle);
        Run("netns", "exec", Middle, "ip", "link", "set", "lo", "up");
        Join(Left, 1);
        Join(Right, 2);
    }

    public static bool IsPossible => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess && File.Exists("/usr/sbin/ip");

    public string Left => _name + "a";

    public string Middle => _name + "r";

    public string Right => _name + "b";

    /// <summary>The command that starts a program inside a namespace.</summary>
    public static string[] Launcher(string name) => ["ip", "netns", "exec", name];

    /// <summary>Connects or disconnects the left namespace.</summary>
    public void SetLeftLink(bool isUp) => Run("-n", Left, "link", "set", $"{_name}v1", isUp ? "up" : "down");

    public void Dispose()
    {
        foreach (var name in new[] { Left, Right, Middle })
        {
            ChildProcess.Run("ip", ["netns", "del", name]);
        }
    }

    private void Join(string end, int net)
    {
        var cable = $"{_name}v{net}";
        Run("netns", "add", end);
        Run("link", "add", cable, "netns", Middle, "type", "veth", "peer", "name", cable, "netns", end);
        foreach (var (name, host) in new[] { (Middle, 1), (end, 2) })
        {
            Run("netns", "exec", name, "ip", "addr", "add", $"10.77.{net}.{host}/24", "dev", cable);
            Run("netns", "exec", name, "ip", "link", "set", cable, "up");
        }

        Run("netns", "exec", end, "ip", "link", "set", "lo", "up");
    }

    private static void Run(params string[] arguments)
    {
        var ended = ChildProcess.Run("ip", arguments);
        Assert.SkipUnless(ended.Code == 0, $"ip {string.Join(' ', arguments)}: {ended.Error}");
    }
}
