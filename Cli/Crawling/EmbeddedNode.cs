using System.Net;
using System.Net.Sockets;
using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core.Identity;
using Wetware.Host;
using Wetware.Host.Services.Crawling;
using Wetware.Wasmtime;

namespace Wetware.Cli.Crawling;

/// <summary>
/// A node in this process for one crawl. It listens only on a socket in a private temporary folder, so other users of the host cannot
/// reach it. Its data is in that folder too, unless the crawl must be resumable.
/// </summary>
internal sealed class EmbeddedNode : IAsyncDisposable
{
    /// <summary>The longest path of a Unix socket that all systems accept, in bytes.</summary>
    private const int SocketPathMax = 100;

    private readonly List<DirectoryInfo> _temporary = [Directory.CreateTempSubdirectory("ww-crawl-")];
    private readonly string? _data;
    private WetwareNode? _node;

    private EmbeddedNode(string? data) => _data = data;

    public Connector Connector { get; private set; } = null!;

    /// <summary>What to tell a user who interrupts the crawl.</summary>
    public string Advice =>
        _data is null ? "the crawl has stopped; with --data, a crawl can resume" : "the crawl has stopped; the same command resumes it";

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

    public static async Task<EmbeddedNode> StartAsync(
        string? data,
        CrawlRenewal? renewal,
        Connector asked,
        CancellationToken cancellationToken
    )
    {
        RootCertificates.Keep();
        var self = new EmbeddedNode(data);
        AppDomain.CurrentDomain.ProcessExit += self.DeleteFolders;
        try
        {
            var address = "/unix" + self.SocketPath();
            var options = WetwareOptions.Default with
            {
                DataFolder = data ?? Path.Combine(self._temporary[0].FullName, "data"),
                CrawlRenewal = renewal,
                Listen = [address],
                Secret = ClusterSecret.Generate(),
                // Bootstrap a new cluster without waiting for peers. The address is new, so no member of an existing cluster can know it.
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
                    Secret = options.Secret,
                    Timeout = asked.Timeout,
                    Crypto = asked.Crypto,
                }
            )
            {
                // There is no other node to try.
                OutageMax = asked.Timeout,
            };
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
            DeleteFolders(this, EventArgs.Empty);
        }
    }

    /// <summary>
    /// Deletes the temporary folders, which can contain the credentials for the crawled site. It also runs at process exit, in case a
    /// signal ends a stuck command.
    /// </summary>
    private void DeleteFolders(object? sender, EventArgs _)
    {
        AppDomain.CurrentDomain.ProcessExit -= DeleteFolders;
        _temporary.ForEach(static folder => folder.Delete(recursive: true));
    }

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
