using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.Host.Modules;

/// <summary>The run of a node for which a module is created.</summary>
public sealed class ModuleContext
{
    private readonly IEnumerable<ModuleInstance> _earlier;

    internal ModuleContext(NodeParts parts, IEnumerable<ModuleInstance> earlier)
    {
        Parts = parts;
        _earlier = earlier;
    }

    /// <summary>The options of the node.</summary>
    public RuntimeOptions Options => Parts.Options;

    /// <inheritdoc cref="WetwareRuntime.Peer"/>
    public PeerId Peer => Parts.Hosts.Self;

    /// <inheritdoc cref="WetwareRuntime.Server"/>
    public ServerId Server => Parts.Server;

    /// <summary>The clock of the node.</summary>
    public TimeProvider Time => Parts.Time;

    /// <summary>The logger of the node.</summary>
    public ILogger Logger => Parts.Logger;

    internal NodeParts Parts { get; }

    /// <summary>Returns the instance of a module that is listed before this one; null if there is none.</summary>
    public TInstance? Find<TInstance>()
        where TInstance : ModuleInstance => _earlier.OfType<TInstance>().FirstOrDefault();
}
