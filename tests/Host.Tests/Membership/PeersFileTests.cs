using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Membership.Gossip;
using Wetware.Membership.Routing;

namespace Wetware.Host.Tests.Membership;

/// <summary>The file of known peers.</summary>
[Long]
[Simulated]
public sealed class PeersFileTests : IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    [Simulated(isOn: false)]
    public async Task The_file_of_known_peers_is_private_and_includes_peers_that_left()
    {
        var data = Directory.CreateDirectory(Path.Combine(_folder, "1")).FullName;
        using var watcher = new FileSystemWatcher(data, "peers") { EnableRaisingEvents = true };
        var file = Path.Combine(data, "peers");
        Multiaddr two;
        await using (var one = await StartAsync("1"))
        {
            await using var twoStarted = await StartAsync("2", null, one.Addresses[0].ToString());
            two = twoStarted.Addresses[0];
            await KnownAsync(watcher, file, two);
        }

        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
        Assert.Contains(two, Known(file));
    }

    [Fact]
    public async Task A_damaged_file_causes_one_warning()
    {
        var file = Path.Combine(Directory.CreateDirectory(Path.Combine(_folder, "1")).FullName, "peers");
        await File.WriteAllBytesAsync(file, "ww-pex\r\nnot what it was"u8.ToArray(), Limit);
        using var logs = new Warnings();
        await using var node = await StartAsync("1", logs);
        Assert.Equal(
            $"{file}, the peers of the last start, cannot be used: wrong checksum; continuing without them",
            Assert.Single(logs.Lines, line => line.StartsWith(file, StringComparison.Ordinal))
        );
    }

    [Fact]
    public async Task A_file_that_cannot_be_written_is_not_reported_at_each_attempt()
    {
        Directory.CreateDirectory(Path.Combine(_folder, "1", "peers"));
        using var logs = new Warnings();
        await using (var one = await StartAsync("1", logs))
        {
            await using var two = await StartAsync("2", null, one.Addresses[0].ToString());
            await logs.Unsaved.Task.WaitAsync(s_patience, Limit);
        }

        // The node tried to save the file again when it stopped, but logged only the first failure.
        Assert.Single(logs.Lines, static line => line.Contains("could not be saved", StringComparison.Ordinal));
    }

    private Task<WetwareNode> StartAsync(string name, ILoggerFactory? logs = null, params string[] join) =>
        WetwareNode.StartAsync(WetwareOptions.Default with { DataFolder = Path.Combine(_folder, name), Join = join }, logs, Limit);

    private static IReadOnlyList<Multiaddr> Known(string file)
    {
        if (!File.Exists(file))
        {
            return [];
        }

        using var key = PeerKey.Create();
        var identity = new GossipIdentity
        {
            Key = key,
            Namespace = "ww",
            Server = new ServerId(1),
            Profile = Profile.Create(key.Peer, "", [], []),
            FirstSeq = 1,
        };
        using var endpoint = new GossipEndpoint(identity, GossipOptions.Default, seed: 1, now: 0);
        Assert.True(endpoint.TryRemember(File.ReadAllBytes(file), out var addresses, out var error), error);
        return addresses;
    }

    /// <summary>Waits until the file, which is replaced regularly, contains an address.</summary>
    private static async Task KnownAsync(FileSystemWatcher watcher, string file, Multiaddr address)
    {
        using var changes = new SemaphoreSlim(0);
        void handler(object _1, RenamedEventArgs _2) => changes.Release();
        watcher.Renamed += handler;
        while (!Known(file).Contains(address))
        {
            Assert.True(await changes.WaitAsync(s_patience, Limit), "nothing was written");
        }

        watcher.Renamed -= handler;
    }
}
