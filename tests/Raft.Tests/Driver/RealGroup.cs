using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Wetware.Raft.Driver;

namespace Wetware.Raft.Tests.Driver;

/// <summary>Members with real threads, folders and sockets, in this process.</summary>
internal sealed class RealGroup : IAsyncDisposable
{
    private static int s_ports = Environment.ProcessId % 50 * 200;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("raft");
    private readonly string _secret = Core.Identity.ClusterSecret.Generate();
    private readonly int _founders;

    public RealGroup(int founders, int others = 0)
    {
        _founders = founders;
        Addresses = FreeAddresses(founders + others);
        Members = new RaftMember[Addresses.Length];
        Machines = new Ledger[Addresses.Length];
    }

    public string[] Addresses { get; }

    public RaftMember[] Members { get; }

    public Ledger[] Machines { get; }

    public List<long> Record { get; } = [];

    public ConcurrentQueue<Exception> Errors { get; } = new();

    public Func<RaftMemberOptions, RaftMemberOptions> Configure { get; set; } = options => options;

    /// <summary>
    /// Ports below the range from which systems pick their own, so that no connection takes one while its member is down. Each test process
    /// starts at another place, and uses no port twice.
    /// </summary>
    public static string[] FreeAddresses(int count)
    {
        List<string> addresses = [];
        while (addresses.Count < count)
        {
            using var probe = new TcpListener(IPAddress.Loopback, 10_000 + (Interlocked.Increment(ref s_ports) % 10_000));
            try
            {
                probe.Start();
                addresses.Add($"{probe.LocalEndpoint}");
            }
            catch (SocketException)
            {
                // Another program has it.
            }
        }

        return [.. addresses];
    }

    public RaftMemberOptions Options(int member) =>
        Configure(
            new()
            {
                Folder = Path.Combine(_folder.FullName, $"{member}"),
                Address = Addresses[member],
                Members = member < _founders ? Addresses[.._founders] : [],
                Secret = _secret,
                Timeout = TimeSpan.FromMinutes(2),
                OnError = Errors.Enqueue,
            }
        );

    public async Task<RaftMember> StartAsync(int member) =>
        Members[member] = await RaftMember.StartAsync(Machines[member] = new(Record), Options(member));

    public async Task StartAllAsync()
    {
        for (var member = 0; member < Members.Length; member++)
        {
            await StartAsync(member);
        }
    }

    public async Task<long> SwapAsync(int member, long value, int extraBytes = 0) =>
        BitConverter.ToInt64(await Members[member].ProposeAsync(Ledger.Command(0, value, extraBytes)));

    public Task<long> ReadAsync(int member) => Members[member].ReadAsync(() => Machines[member].Values[0]).AsTask();

    public Task ReportedAsync(string text) =>
        Eventually.TrueAsync(
            () => Errors.Any(error => error.Message.Contains(text, StringComparison.Ordinal)),
            () => string.Join('\n', Errors.Select(error => error.Message))
        );

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Members.OfType<RaftMember>().Select(member => member.DisposeAsync().AsTask()));
        _folder.Delete(recursive: true);
    }
}
