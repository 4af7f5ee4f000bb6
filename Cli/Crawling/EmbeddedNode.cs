using System.Net;
using System.Net.Sockets;
using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Host;
using Wetware.Wasmtime;

namespace Wetware.Cli.Crawling;

/// <summary>
/// A node in this process for one crawl. It listens only on a socket in a private temporary folder, so other users of the machine cannot
/// reach it. Its data is in that folder too, unless the crawl must be resumable.
/// </summary>
internal sealed class EmbeddedNode : IAsyncDisposable
{
    /// <summary>Bytes of a socket's path that all systems accept.</summary>
    private const int SocketPathMax = 100;

    /// <summary>Takes the place of the fingerprint until a crawl has its number. The number is then that of the crawl before it.</summary>
    private const string Starting = "starting";

    private readonly List<DirectoryInfo> _temporary = [Directory.CreateTempSubdirectory("ww-crawl-")];
    private readonly string? _data;
    private WetwareNode? _node;

    private EmbeddedNode(string? data) => _data = data;

    public Connector Connector { get; private set; } = null!;

    /// <summary>What to tell a user who interrupts the crawl.</summary>
    public string Advice =>
        _data is null ? "the crawl has stopped; with --data, a crawl can resume" : "the crawl has stopped; the same command resumes it";

    /// <summary>The file with the number and the options of a crawl whose output is not complete; null without a data folder.</summary>
    private string? Marker => _data is null ? null : Path.Combine(_data, "unfinished-crawl");

    /// <summary>Whether something listens at the default address.</summary>
    public static async Task<bool> FindsNodeAsync(CancellationToken cancellationToken)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            var parts = SharedOptions.DefaultAddress.Split('/');
            await socket.ConnectAsync(IPEndPoint.Parse($"{parts[2]}:{parts[4]}"), cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    public static async Task<EmbeddedNode> StartAsync(string? data, Connector asked, CancellationToken cancellationToken)
    {
        RootCertificates.Keep();
        var self = new EmbeddedNode(data);
        try
        {
            var address = "/unix" + self.SocketPath();
            var options = WetwareOptions.Default with
            {
                DataFolder = data ?? Path.Combine(self._temporary[0].FullName, "data"),
                Listen = [address],
                // The address is new, so no member of an older cluster can find it.
                FoundAfter = TimeSpan.Zero,
                Crypto = asked.Crypto,
                Processes = WetwareOptions.Default.Processes with { Engines = [new WasmtimeEngine()] },
            };
            self._node = await WetwareNode.StartAsync(options, null, cancellationToken).ConfigureAwait(false);
            await self._node.WhenReadyAsync(cancellationToken).WaitAsync(options.JoinTimeout, cancellationToken).ConfigureAwait(false);
            self.Connector = new Connector(
                [address],
                [],
                WetwareClientOptions.Default with
                {
                    Timeout = asked.Timeout,
                    Crypto = asked.Crypto,
                }
            );
            return self;
        }
        catch (Exception failure)
        {
            await self.DisposeAsync().ConfigureAwait(false);
            if (failure is TimeoutException)
            {
                throw new CommandException($"the node in {data} has no quorum; give --data a folder that only crawls use");
            }

            throw;
        }
    }

    /// <summary>The crawl that an earlier run has left unfinished; null if there is none.</summary>
    /// <exception cref="WetwareOptionsException">It has other options.</exception>
    public ulong? FindUnfinished(string fingerprint) =>
        ReadMarker() is not { Fingerprint: not Starting } known ? null
        : known.Fingerprint == fingerprint ? known.Id
        : throw new WetwareOptionsException(
            $"{_data} has an unfinished crawl with other options; repeat its command, or use another folder"
        );

    /// <summary>
    /// Notes that a crawl is about to start. If the last run was interrupted at that point, its crawl is cancelled: nobody would read its
    /// results, and the site would be fetched twice.
    /// </summary>
    public async Task PrepareAsync(CrawlClient crawls, CancellationToken cancellationToken)
    {
        if (Marker is null)
        {
            return;
        }

        var all = await crawls.ListAsync(cancellationToken).ConfigureAwait(false);
        if (
            ReadMarker() is (var before, Starting)
            && all.Where(one => one.Id > before).MinBy(static one => one.Id) is { HasEnded: false } orphan
        )
        {
            await crawls.CancelAsync(orphan.Id, cancellationToken).ConfigureAwait(false);
        }

        Begin(all.Select(static one => one.Id).DefaultIfEmpty().Max(), Starting);
    }

    public void Begin(ulong id, string fingerprint)
    {
        if (Marker is { } path)
        {
            AtomicFile.Write(path, file => file.Write(System.Text.Encoding.ASCII.GetBytes($"{id} {fingerprint}")), isPrivate: true);
        }
    }

    public void Finish()
    {
        if (Marker is { } path)
        {
            File.Delete(path);
        }
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (_node is not null)
            {
                await _node.DisposeAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            _temporary.ForEach(static folder => folder.Delete(recursive: true));
        }
    }

    private (ulong Id, string Fingerprint)? ReadMarker() =>
        !File.Exists(Marker) ? null
        : TextFile.Read(Marker, 1 << 10).Split(' ') is [var number, var known] && ulong.TryParse(number, null, out var id) ? (id, known)
        : (0UL, "");

    private string SocketPath()
    {
        if (!OperatingSystem.IsWindows() && System.Text.Encoding.UTF8.GetByteCount(_temporary[0].FullName) + "/node".Length > SocketPathMax)
        {
            var own = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
            _temporary.Add(Directory.CreateDirectory($"/tmp/ww-crawl-{Guid.NewGuid():N}", own));
        }

        return "/" + Path.Combine(_temporary[^1].FullName, "node").TrimStart('/');
    }
}
