using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Host.Access;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Platform.Storage;
using Wetware.Host.Services.Blobs;
using Wetware.Membership.Gossip;
using Wetware.Protocol.Blobs;
using Wetware.Raft.Log;

namespace Wetware.Host.Control.Backup;

/// <summary>Checks the files of a data folder other than its log.</summary>
/// <param name="found">Receives descriptions of what was found.</param>
/// <param name="problems">Receives the errors.</param>
/// <param name="progress">
/// Called with the name of what is being read, such as "blobs", the number of bytes read so far, and their total.
/// </param>
internal sealed class FolderFiles(List<string> found, List<string> problems, Action<string, long, long>? progress)
{
    public const string KeyName = "identity.pem";

    /// <summary>Checks all files except the log and the blobs, and returns the problems. It is safe while a node uses the folder.</summary>
    public static IReadOnlyList<string> VerifySmallFiles(string folder, LogIdentity owner, bool hasKey)
    {
        var ns = FindNamespace(folder, owner.Cluster);
        var problems = new List<string>();
        var files = new FolderFiles([], problems, progress: null);
        files.VerifySmall(folder, ns);
        try
        {
            if (hasKey)
            {
                files.VerifyKey(Path.Combine(folder, KeyName), owner.Node, ns);
            }
        }
        catch (StorageException failure)
        {
            problems.Add(failure.Message);
        }

        return [.. problems.Distinct(StringComparer.Ordinal)];
    }

    /// <summary>
    /// Returns the cluster's namespace, which is needed to verify the signed revocations in a folder; null if it is unknown. The log stores
    /// only a hash of it.
    /// </summary>
    public static string? FindNamespace(string folder, ulong cluster)
    {
        var ns = ReadSecurity(folder)?.Namespace ?? RuntimeOptions.Default.Namespace;
        return ConsensusStore.ClusterOf(ns) == cluster ? ns : null;
    }

    public void VerifyKey(string file, NodeId owner, string? ns)
    {
        using var key = File.Exists(file) ? IdentityFile.Load(file, isOfNode: true) : null;
        if (key is null || !MemberInfo.IsOf(owner, key.Peer))
        {
            problems.Add(
                $"{file} is {(key is null ? "missing" : "the key of another node")}; restore it, or name the key with --identity (option IdentityFile)"
            );
        }
        else if (!key.Certificate.IsEmpty)
        {
            var path = IdentityFile.CertificateOf(file);
            if (ns is null)
            {
                found.Add($"note      the signature of {path} is not checked, because the folder does not record its namespace");
            }
            else if (!MembershipCertificate.TryRead(key.Certificate.Span, ns, out var certificate) || certificate.Peer != key.Peer)
            {
                problems.Add($"{path} is damaged, or belongs to another peer or cluster; issue it again with 'ww auth issue'");
            }
        }
    }

    private const string Held = ".held";
    private const string Revocations = "revocations";

    /// <summary>
    /// The lowest log format whose data folder must have the file <c>security</c>: every release that writes this format writes the file.
    /// </summary>
    private const int SecurityFormatMin = 4;

    /// <summary>The maximum number of damaged files of one kind that are reported individually.</summary>
    private const int NamedMax = 100;

    /// <summary>
    /// Checks each block against its id, and that each blob that the node has undertaken to keep (it has a <c>.held</c> file) has all its
    /// blocks.
    /// </summary>
    public void VerifyBlobs(string folder)
    {
        var blocks = BlockFile.List(folder).ToDictionary(static block => block.Cid);
        var done = 0L;
        var total = blocks.Values.Sum(static block => block.Bytes);
        var damaged = new HashSet<Cid>();
        foreach (var block in blocks.Values)
        {
            if (IsDamaged(block) && damaged.Add(block.Cid) && damaged.Count <= NamedMax)
            {
                problems.Add($"{block.Path} is damaged; the node deletes this block, and fetches it again if another node has it");
            }

            progress?.Invoke("blobs", done += block.Bytes, total);
        }

        var held = Directory.Exists(folder) ? Directory.GetFiles(folder, "*" + Held) : [];
        foreach (var name in held.Select(Path.GetFileNameWithoutExtension))
        {
            if (Cid.TryParse(name, out var root) && CountLacking(root, blocks, damaged) is > 0 and var lacking)
            {
                problems.Add($"blob {root} lacks {lacking} blocks; the node fetches them again if another node has them");
            }
        }

        if (blocks.Count + held.Length > 0)
        {
            found.Add(
                FormattableString.Invariant(
                    $"blobs     {total} bytes in {blocks.Count} blocks, {damaged.Count} damaged; {held.Length} blobs held"
                )
            );
        }
    }

    /// <summary>
    /// Verifies the small files at the top of the data folder, such as <c>peers</c> and <c>security</c>. A file without a checksum or
    /// signature gets only a syntax check, and the report says so.
    /// </summary>
    /// <param name="folder">The data folder.</param>
    /// <param name="ns">The cluster's name; null if it is not known.</param>
    public void VerifySmall(string folder, string? ns)
    {
        var names = new List<string>();
        foreach (var path in Directory.GetFiles(folder).Order(StringComparer.Ordinal))
        {
            var name = Path.GetFileName(path);
            if (FormOf(name, ns) is not { } form)
            {
                continue;
            }

            try
            {
                var bytes = File.ReadAllBytes(path);
                var isProven = name switch
                {
                    SecurityGuard.FileName => true,
                    Revocations => ns is not null,
                    PolicyCopy.FileName => PolicyCopy.IsSealed(Encoding.UTF8.GetString(bytes)),
                    _ => false,
                };
                names.Add(isProven ? name : $"{name} (form only)");
                if (!form.IsValid(bytes))
                {
                    problems.Add($"{path} is damaged; {form.Advice}");
                }
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                problems.Add($"{path}: {StorageFault.Explain(failure)}");
            }
        }

        found.Add($"files     {(names.Count == 0 ? "none" : string.Join(", ", names))}");
    }

    /// <summary>Reports security files that are missing although the rest of the data folder shows that they must exist.</summary>
    /// <param name="folder">The data folder.</param>
    /// <param name="key">The file of the node's key.</param>
    /// <param name="format">The format version of the folder's log.</param>
    /// <param name="hasRevocations">Whether the folder's snapshot contains revocations.</param>
    public void VerifyPresence(string folder, string key, int format, bool hasRevocations)
    {
        var security = Path.Combine(folder, SecurityGuard.FileName);
        Require(format >= SecurityFormatMin, security, "start the node with all its security options to record them again");
        if (ReadSecurity(folder)?.Record is { IsClosed: true, IsRestored: false } record)
        {
            Require(!record.Authority.IsNone, IdentityFile.CertificateOf(key), "issue it again with 'ww auth issue'");

            // Every default node has a secret, and one that has run only for a moment has not saved the policy yet.
            Require(
                !record.HasPolicy && !record.HasSecret,
                Path.Combine(folder, PolicyCopy.FileName),
                "the node learns it from the cluster"
            );
            Require(
                hasRevocations && (record.HasSecret || !record.Authority.IsNone),
                Path.Combine(folder, Revocations),
                "the node learns them from the cluster"
            );
        }

        void Require(bool isExpected, string path, string advice)
        {
            if (isExpected && !File.Exists(path))
            {
                problems.Add($"{path} is missing; {advice}");
            }
        }
    }

    /// <summary>
    /// Reads the file <c>security</c>. Returns null if it is damaged, cannot be read, or is missing, as in a folder of release 0.1.0.
    /// </summary>
    public static SecurityFile? ReadSecurity(string folder)
    {
        try
        {
            return SecurityFile.Parse(File.ReadAllBytes(Path.Combine(folder, SecurityGuard.FileName)));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static (Func<byte[], bool> IsValid, string Advice)? FormOf(string name, string? ns) =>
        name switch
        {
            "peers" => (
                static bytes => GossipEndpoint.IsPeersFile(bytes),
                "the node starts without these peers, so give it --join (option Join)"
            ),
            "sequence" or "alone" => (IsNumber, "the node writes it again"),
            Revocations => (bytes => AreStatements(bytes, ns), "restore or remove it; the node then learns them from the cluster"),
            PolicyCopy.FileName => (
                static bytes => IsText(bytes) && PolicyCopy.Open(Encoding.UTF8.GetString(bytes)) is not null,
                "remove it; the node then learns the policy from the cluster"
            ),
            SecurityGuard.FileName => (static bytes => SecurityFile.Parse(bytes) is not null, SecurityFile.Advice),
            "superseded" => (IsText, "it says which cluster continues this one"),
            _ => null,
        };

    private static bool IsNumber(byte[] bytes) => ulong.TryParse(bytes, CultureInfo.InvariantCulture, out _);

    private static bool IsText(byte[] bytes) => Utf8.IsValid(bytes) && !bytes.Contains((byte)0);

    private static bool AreStatements(byte[] bytes, string? ns) =>
        Encoding
            .UTF8.GetString(bytes)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .All(line =>
                System.Buffers.Text.Base64.IsValid(line) && (ns is null || Statement.Open(Convert.FromBase64String(line), ns) is not null)
            );

    private static bool IsDamaged(BlockFile block)
    {
        try
        {
            return block.IsDamaged();
        }
        catch (IOException)
        {
            return true;
        }
    }

    private static int CountLacking(Cid root, Dictionary<Cid, BlockFile> blocks, HashSet<Cid> damaged)
    {
        var seen = new HashSet<Cid> { root };
        var open = new Stack<Cid>([root]);
        var lacking = 0;
        while (open.TryPop(out var cid))
        {
            if (!blocks.TryGetValue(cid, out var block) || damaged.Contains(cid))
            {
                lacking++;
            }
            else if (cid.IsTree)
            {
                TreeBlock.Decode(File.ReadAllBytes(block.Path)).Select(static link => link.Cid).Where(seen.Add).ToList().ForEach(open.Push);
            }
        }

        return lacking;
    }
}
