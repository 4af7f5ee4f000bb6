using Wetware.Core.Multiformats;

namespace Wetware.Client;

/// <summary>
/// The specification of a detached program, which the cluster stores and keeps running. If none of <c>Node</c>, <c>Query</c> and
/// <c>Count</c> is set, it runs on the node to which the starting session is connected.
/// </summary>
/// <param name="Name">Unique in the cluster: up to 200 bytes without spaces, in parts between slashes.</param>
public sealed record ProgramSpec(string Name)
{
    /// <summary>The blob with its bytecode. It is ignored if the call passes bytecode.</summary>
    public Cid Module { get; init; }

    /// <summary>Its arguments. The node puts the content id of the module before them, as argument 0.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>
    /// Its environment variables. The node adds <c>WW_PROGRAM</c>, <c>WW_NODE</c>, <c>WW_INSTANCE</c> and <c>WW_FENCING_TOKEN</c>.
    /// </summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>
    /// The services that it may use, in the syntax of the access policy: <c>pubsub</c>, <c>queues.publish=orders/*</c> or <c>all</c>. The
    /// program never gets more than its owner's rights.
    /// </summary>
    public IReadOnlyList<string> Grants { get; init; } = [];

    /// <summary>The name or peer id of its only node; empty for none.</summary>
    public string Node { get; init; } = "";

    /// <summary>Selects its nodes, such as <c>WHERE region=eu</c>. An empty query selects all.</summary>
    public string? Query { get; init; }

    /// <summary>
    /// How many instances the cluster keeps, each of which holds a cluster-wide lock while it runs; 1 for a singleton. With 0, each
    /// selected node has one.
    /// </summary>
    public int Count { get; init; }

    /// <summary>How long the lock of an instance outlives its node: from 1 second to 1 day, by default 15 seconds.</summary>
    public TimeSpan LockTimeToLive { get; init; } = LockOptions.Default.TimeToLive;

    /// <summary>The restart policy: whether an instance starts again after it has ended.</summary>
    public ProgramRestart Restart { get; init; }

    /// <summary>The size limit of each instance's private folder <c>/data</c>; 0 for no folder. A folder stays on its node.</summary>
    public long FolderBytes { get; init; }

    /// <summary>
    /// The path of an anchor (a named slot in the node's memory) in which the node stores the process; empty for none. With a count above
    /// 1, the index of the instance is appended.
    /// </summary>
    public string Anchor { get; init; } = "";

    /// <inheritdoc cref="ProcessRequest.Engine"/>
    public string Engine { get; init; } = "";

    /// <summary>An exported function to call with the arguments as numbers; empty for none. Its results go to the output.</summary>
    public string Function { get; init; } = "";
}
