using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Membership;
using Wetware.Host.Net;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Names;
using Wetware.Host.Services.Processes;
using Wetware.Host.Sessions;
using Wetware.Rpc;

namespace Wetware.Host;

/// <summary>The programs of a node, their names, and the blobs that hold their code and data.</summary>
internal sealed class ProgramStack : IAsyncDisposable
{
    private readonly FairSemaphore<PeerId> _pinCalls = new(Services.Blobs.Limits.PinCallsMax, holdersPerKey: 1);
    private readonly NameBook _names;
    private readonly NameKeeper _nameKeeper;
    private readonly PinKeeper _pinKeeper;

    /// <param name="options">The options of the node.</param>
    /// <param name="blobFolder">The full path of the blocks.</param>
    /// <param name="server">The run of this process.</param>
    /// <param name="groups">Stores names and pins.</param>
    /// <param name="hosts">The nodes of the cluster.</param>
    /// <param name="peers">Is charged for the connections of programs.</param>
    /// <param name="logger">The logger of the node.</param>
    public ProgramStack(
        WetwareOptions options,
        string blobFolder,
        ServerId server,
        GroupStack groups,
        IHosts hosts,
        PeerMemory peers,
        ILogger logger
    )
    {
        var limits = options.Processes.Within(options.Budget);
        Blocks = new BlockFolder(blobFolder, options.BlobBytesMax);
        Pins = new PinStore(groups.KeysOf(ServiceNames.Blobs), groups.KeysOf("pins"), Blocks.BytesMax);
        Exchange = new BlockExchange(Blocks, hosts);
        Processes = new ProcessTable(limits, logger, groups.Jobs) { PeerMemory = peers, Server = server };
        Bytecode = new BytecodeStore(limits, logger, Processes.Shares) { ReadBlob = Exchange.ReadAllAsync };
        _names = new NameBook(groups.KeysOf(ServiceNames.Names));
        _nameKeeper = new NameKeeper(_names, Processes, hosts);
        _pinKeeper = new PinKeeper(Pins, Blocks, Exchange, hosts, groups.Jobs) { ProgramHeld = Bytecode.Prepare };
    }

    public ProcessTable Processes { get; }

    public BytecodeStore Bytecode { get; }

    public BlockFolder Blocks { get; }

    public PinStore Pins { get; }

    public BlockExchange Exchange { get; }

    public ICapabilityServer NewNamesServer(SessionRights rights) => new NamesServer(_names, _nameKeeper, rights);

    public ICapabilityServer NewBlobsServer(SessionRights rights) => new BlobsServer(Blocks, Exchange, _pinKeeper, _pinCalls, rights);

    public async ValueTask DisposeAsync()
    {
        await _pinKeeper.DisposeAsync().ConfigureAwait(false);
        await _nameKeeper.DisposeAsync().ConfigureAwait(false);
        await Processes.DisposeAsync().ConfigureAwait(false);
        Blocks.Close();
    }
}
