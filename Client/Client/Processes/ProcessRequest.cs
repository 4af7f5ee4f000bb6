namespace Wetware.Client;

/// <summary>How to run a program.</summary>
/// <param name="Arguments">Its arguments. The node puts the content id of the bytecode before them, as argument 0.</param>
public sealed record ProcessRequest(params IReadOnlyList<string> Arguments)
{
    /// <summary>Its environment variables.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>The name of the WebAssembly engine, such as <c>managed</c>; empty for the default of the node.</summary>
    public string Engine { get; init; } = "";

    /// <summary>
    /// An exported function to call with the arguments as numbers, after <c>_initialize</c> or <c>_start</c>; empty for none. Its results
    /// are in <see cref="ProcessOutcome.Results"/>.
    /// </summary>
    public string Function { get; init; } = "";

    /// <summary>Its parent process; 0 for the node itself.</summary>
    public uint Parent { get; init; }

    /// <summary>The session that provides the services in <see cref="Grant"/>.</summary>
    public WetwareSession? Session { get; init; }

    /// <summary>
    /// The services that the program can call by RPC over the socket that the node gives it, by their names in <see cref="ServiceNames"/>.
    /// <see cref="Session"/> must have them. With <see cref="ServiceNames.Processes"/>, the program can start child programs.
    /// </summary>
    public IReadOnlyList<string> Grant { get; init; } = [];

    /// <summary>Its standard input; null for an empty one. Read sequentially. The caller still owns it.</summary>
    public Stream? Input { get; init; }

    /// <summary>The destination of its standard output; null to discard it. The caller still owns it.</summary>
    public Stream? Output { get; init; }

    /// <summary>The destination of its standard error; null to discard it. The caller still owns it.</summary>
    public Stream? Error { get; init; }
}
