using System.Globalization;
using System.Text;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Identity;

namespace Wetware.Cli.Access;

/// <summary>
/// Records what a cluster's certificate authority has signed, in a file next to its key (authority.issued for authority.pem). The file has
/// one line for each certificate, each revocation, and each peer inherited from the authority's previous key in a key rotation. A line with
/// the key's own id marks the key as replaced.
/// </summary>
/// <param name="key">The path of the authority's key file.</param>
internal sealed class AuthorityLedger(string key)
{
    /// <summary>The maximum size of the ledger file in bytes, which is enough for millions of certificates.</summary>
    private const int BytesMax = 256 << 20;

    public const string Valid = "valid";
    private const string Revoked = "revoked";
    private const string Inherited = "inherited";
    private const string Replaced = "replaced";
    private readonly string _path = Path.ChangeExtension(key, ".issued");

    public void Add(PeerId peer, DateTimeOffset end, IEnumerable<string> roles) => Append([Line(peer, end, roles)]);

    public void Add(IEnumerable<MembershipCertificate> certificates) =>
        Append(certificates.Select(static one => Line(one.Peer, one.End, one.Roles)));

    /// <summary>
    /// Records a revocation. If the revoked id is that of a replaced authority key whose ledger is in the same folder, records the
    /// revocation in that ledger too.
    /// </summary>
    public void Revoke(PeerId peer)
    {
        var neighbours = Directory
            .GetFiles(Path.GetDirectoryName(Path.GetFullPath(_path))!, "*.issued")
            .Select(static path => new AuthorityLedger(path));
        foreach (var ledger in neighbours.Where(other => other.IsWritable() && other.ReplacedKey() == $"{peer}").Prepend(this))
        {
            ledger.Append([$"{peer} {Revoked}"]);
        }
    }

    /// <summary>Records that a key rotation has replaced the authority key of this ledger.</summary>
    public void Replace(PeerId own) => Append([$"{own} {Replaced}"]);

    /// <summary>
    /// Prints a warning if this authority key has been replaced. After a rotation, the default key file still holds the old key, so it is
    /// easily used by mistake.
    /// </summary>
    public void WarnIfReplaced()
    {
        if (ReplacedKey() is { } own)
        {
            var fate = RevokedPeers().Contains(own) ? "was revoked, so its certificates admit nobody" : "was replaced by a rotation";
            Console.Error.WriteLine(Printable.Of($"ww: the key in {key} {fate}; name its successor with --key"));
        }
    }

    public bool IsRevoked(PeerId peer) => RevokedPeers().Contains(peer.ToString());

    /// <summary>The peers that this key or an earlier key has certified, each with its most recently granted roles.</summary>
    public Dictionary<string, string[]> Roles() =>
        Lines()
            .Where(static line => line.Length == 3)
            .GroupBy(static line => line[0])
            .ToDictionary(static same => same.Key, static same => same.Last()[2].Split(','));

    /// <summary>Copies the revocations and the peers' roles from the ledger of the previous authority key.</summary>
    public void Inherit(AuthorityLedger last) =>
        Append([
            .. last.RevokedPeers().Except(RevokedPeers()).Select(static peer => $"{peer} {Revoked}"),
            .. last.Roles()
                .ExceptBy(Roles().Keys, static one => one.Key)
                .Select(static one => $"{one.Key} {Inherited} {string.Join(',', one.Value)}"),
        ]);

    /// <summary>
    /// The latest expiry for each combination of peer and roles, in the order in which the combinations were first certified.
    /// </summary>
    public IEnumerable<(string Peer, string State, DateTimeOffset End, string Roles)> Read(DateTimeOffset now)
    {
        var revoked = RevokedPeers();
        var hasEnded = ReplacedKey() is { } own && revoked.Contains(own);
        var issued = Lines().Where(static line => line is [_, not Inherited, _]);
        foreach (var same in issued.GroupBy(static line => (Peer: line[0], Roles: line[2])))
        {
            var end = same.Max(static line => DateTimeOffset.Parse(line[1], CultureInfo.InvariantCulture));
            yield return (
                same.Key.Peer,
                hasEnded || revoked.Contains(same.Key.Peer) ? Revoked
                : end < now ? "ended"
                : Valid,
                end,
                same.Key.Roles
            );
        }
    }

    private static string Line(PeerId peer, DateTimeOffset end, IEnumerable<string> roles) =>
        string.Create(CultureInfo.InvariantCulture, $"{peer} {end:O} {string.Join(',', roles)}");

    private void Append(IEnumerable<string> lines)
    {
        using var file = new FileStream(_path, FileMode.Append, FileAccess.Write, FileShare.Read);
        file.Write(Encoding.UTF8.GetBytes(string.Concat(lines.Select(static line => line + Environment.NewLine))));
        DiskSync.Sync(file);
        DiskSync.SyncParent(_path);
    }

    public HashSet<string> RevokedPeers() => [.. Lines().Where(static line => line is [_, Revoked]).Select(static line => line[0])];

    private string? ReplacedKey() => Array.Find(Lines(), static line => line is [_, Replaced])?[0];

    /// <summary>Whether this user may write the ledger. The folder can also contain the ledger of another user's key.</summary>
    private bool IsWritable()
    {
        try
        {
            File.OpenHandle(_path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private string[][] Lines() =>
        File.Exists(_path)
            ?
            [
                .. TextFile
                    .Read(_path, BytesMax)
                    .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                    .Select(static line => line.Split(' ', 3)),
            ]
            : [];
}
