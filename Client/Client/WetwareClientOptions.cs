using System.Text;
using Wetware.Core.Identity;

namespace Wetware.Client;

/// <summary>How a client connects to a cluster. Immutable. Use a <c>with</c> expression to change an option.</summary>
public sealed record WetwareClientOptions
{
    private const int OutageSecondsDefault = 60;

    private Core.OptionValue<TimeSpan> _outageMax;

    /// <summary>The defaults: TLS, namespace "ww", and a new key for the connection.</summary>
    public static WetwareClientOptions Default { get; } = new();

    /// <summary>The name of the cluster. Nodes of other clusters are rejected.</summary>
    public string Namespace { get; init; } = "ww";

    /// <summary>
    /// The cluster's secret, as <c>ww auth secret</c> makes it. It gives this client all rights, and the client talks only to nodes that
    /// have it too. Without this option and <see cref="SecretFile"/>, the variable <c>WW_SECRET</c> or <c>WW_SECRET_FILE</c> applies, or
    /// else the automatic secret of this user's nodes on loopback. A certificate beside <see cref="IdentityFile"/> is used in its place.
    /// </summary>
    public string? Secret { get; init; }

    /// <summary>A file with the <see cref="Secret"/>.</summary>
    public string? SecretFile { get; init; }

    /// <summary>Whether to connect without encryption, which works only with nodes that run without encryption too.</summary>
    public bool Insecure { get; init; }

    /// <summary>The implementation of this client's key and of its TLS. It need not be the same as that of the nodes.</summary>
    public CryptoProvider Crypto { get; init; }

    /// <summary>The timeout for connecting to one node, including the login.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// How long a call is repeated while no node or no leader answers; 60 s by default. Then it fails. Cancellation ends it earlier. A watch
    /// fails only if this option is set, and its client does not belong to a .NET host. Other watches wait until the outage ends.
    /// </summary>
    public TimeSpan OutageMax
    {
        get => _outageMax.Read(this, TimeSpan.FromSeconds(OutageSecondsDefault));
        init => _outageMax.Write(this, TimeSpan.FromSeconds(OutageSecondsDefault), value);
    }

    /// <summary>
    /// Whether a likely mistake in the wiring of this client's .NET host fails its start, instead of causing a warning. <c>Wetware:Strict</c>
    /// in the host's configuration also turns this on. A later release can add checks to it.
    /// </summary>
    public bool Strict { get; init; }

    /// <summary>The file with the account's private key, for nodes whose policy depends on the identity; null for a new key.</summary>
    public string? IdentityFile { get; init; }

    /// <summary>
    /// Services of modules that the client will use; see <see cref="ServiceNames"/>. When the client connects or reconnects, it chooses a
    /// node that is missing one of these services only if no other node answers.
    /// </summary>
    public IReadOnlyList<string> PreferredServices { get; init; } = [];

    /// <summary>The value that the application has given to <see cref="OutageMax"/>; null for none.</summary>
    internal TimeSpan? ExplicitOutageMax => _outageMax.Given;

    /// <summary>The registry in which a test cluster tracks this client's leases; null outside a test cluster.</summary>
    internal HeldLeases? Held { get; init; }

    /// <inheritdoc cref="SessionOwner.RetriesQueries"/>
    internal bool RetriesQueries { get; init; } = true;

    /// <inheritdoc cref="Net.Dialer.Network"/>
    internal Net.INetwork? Network { get; init; }

    /// <summary>The key of a client without an <see cref="IdentityFile"/>; borrowed. Null for a new one.</summary>
    internal PeerKey? Key { get; init; }

    /// <summary>Whether the client ignores the variables of the secret and the automatic secret, as in a test cluster.</summary>
    internal bool IsIsolated { get; init; }

    /// <summary>Lists the options, and hides the secret.</summary>
    public override string ToString()
    {
        var text = new StringBuilder($"{nameof(WetwareClientOptions)} {{ ");
        (this with { Secret = Secret is null ? null : ClusterSecret.Hidden }).PrintMembers(text);
        return text.Append(" }").ToString();
    }

    internal PeerKey LoadKey() => new Net.ClientIdentity(this).Key;
}
