using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Identity;

namespace Wetware.Client.Net;

/// <summary>
/// The key of a client, and its certificate: the one beside its key file, or else one that it signs with the cluster's secret. Safe for
/// concurrent use.
/// </summary>
internal sealed class ClientIdentity
{
    /// <summary>The default data folder of a node, which has the automatic secret if its user has no writable home.</summary>
    private const string DataFolder = "ww-data";

    private readonly WetwareClientOptions _options;
    private readonly Lock _lock = new();
    private volatile ClusterSecret? _secret;
    private volatile bool _hasMetClosedNode;

    /// <exception cref="WetwareOptionsException">The secret is invalid.</exception>
    /// <exception cref="StorageException">The identity file cannot be used.</exception>
    public ClientIdentity(WetwareClientOptions options)
    {
        _options = options;
        var given = options is { IsIsolated: true, Secret: null, SecretFile: null }
            ? null
            : SecretFiles.FindGiven(options.Secret, options.SecretFile);
        if (given is not null && options.Insecure)
        {
            throw new WetwareOptionsException($"Insecure does not verify keys, so it cannot be combined with {given}");
        }

        Key = options.IdentityFile is { } path
            ? IdentityFile.Load(path, options.Crypto)
            : options.Key?.Copy() ?? PeerKey.Create(KeyKind.Ecdsa, options.Crypto);
        if (Key.Certificate.IsEmpty)
        {
            Certify(given ?? FindAutomatic());
        }
    }

    /// <summary>The key, which the owner of this object must dispose.</summary>
    public PeerKey Key { get; }

    /// <summary>The secret that has signed the key's certificate; null if it has none, or an issued one.</summary>
    public ClusterSecret? Secret => _secret;

    /// <summary>
    /// Whether a node can be used although it does not prove this client's secret. The automatic secret does not say that the user's cluster
    /// is closed: it may be open, or run release 0.9.0. Once a node has shown that it is closed, all must prove it.
    /// </summary>
    public bool AcceptsOpenNodes => _secret is { IsAutomatic: true } && !_hasMetClosedNode;

    /// <summary>Records that a node has proved the secret, and has asked for it.</summary>
    public void NoteClosedNode() => _hasMetClosedNode = true;

    /// <summary>
    /// Takes a certificate that has been renewed, or an automatic secret that the user's first node has created meanwhile. The key keeps
    /// its certificate if the new one is unusable.
    /// </summary>
    public void Reload()
    {
        lock (_lock)
        {
            try
            {
                if (_options.IdentityFile is { } path && IdentityFile.Renew(path, Key, _options.Namespace) is not null)
                {
                    _secret = null;
                }
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or FormatException)
            {
                // Keep the old certificate. If it has expired, the node's refusal says so.
            }

            if (Key.Certificate.IsEmpty)
            {
                Certify(FindAutomatic());
            }
        }
    }

    private ClusterSecret? FindAutomatic() =>
        _options.IsIsolated || _options.Insecure ? null : SecretFiles.FindOwn() ?? SecretFiles.FindIn(DataFolder);

    private void Certify(ClusterSecret? secret)
    {
        if (secret is not null)
        {
            _secret = secret;
            Key.Certificate = SecretAuthority.Certify(Key, secret, _options.Namespace, MembershipCertificate.AdminRole);
        }
    }
}
