using System.Globalization;
using System.Text.Unicode;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Services.Blobs;
using Wetware.Membership.Gossip;
using Wetware.Protocol.Blobs;

namespace Wetware.Host.Backup;

/// <summary>Checks the files of a data folder beside its log and its key.</summary>
/// <param name="found">Receives the content.</param>
/// <param name="problems">Receives the errors.</param>
/// <param name="progress">Called with the part that is read, the number of bytes read so far, and their total.</param>
internal sealed class FolderFiles(List<string> found, List<string> problems, Action<string, long, long>? progress)
{
    private const string Held = ".held";

    /// <summary>Files of one kind whose damage gets a line each.</summary>
    private const int NamedMax = 100;

    /// <summary>Checks each block against its id, and that each held blob has all its blocks.</summary>
    public void VerifyBlobs(string folder)
    {
        var blocks = BlockFile.List(folder).ToDictionary(static block => block.Cid);
        var (done, total, damaged) = (0L, blocks.Values.Sum(static block => block.Bytes), new HashSet<Cid>());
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

    /// <summary>Reads the small files. They have no checksums, so only their form can be checked.</summary>
    public void VerifySmall(string folder)
    {
        var names = new List<string>();
        foreach (var path in Directory.GetFiles(folder).Order(StringComparer.Ordinal))
        {
            var name = Path.GetFileName(path);
            if (FormOf(name) is not { } form)
            {
                continue;
            }

            names.Add(name);
            try
            {
                if (!form.IsValid(File.ReadAllBytes(path)))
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

    private static (Func<byte[], bool> IsValid, string Advice)? FormOf(string name) =>
        name switch
        {
            "peers" => (static bytes => GossipEndpoint.IsPeersFile(bytes), "the node starts without these peers, so give it --join"),
            "sequence" or "alone" => (IsNumber, "the node writes it again"),
            "revocations" => (AreStatements, "restore or remove it; the node then learns them from the cluster"),
            "policy" => (IsText, "remove it; the node then learns the policy from the cluster"),
            "security" => (IsText, "the node takes its cluster for a closed one"),
            "superseded" => (IsText, "it says which cluster continues this one"),
            _ => null,
        };

    private static bool IsNumber(byte[] bytes) => ulong.TryParse(bytes, CultureInfo.InvariantCulture, out _);

    private static bool IsText(byte[] bytes) => Utf8.IsValid(bytes) && !bytes.Contains((byte)0);

    private static bool AreStatements(byte[] bytes)
    {
        foreach (var line in bytes.AsSpan().Split((byte)'\n'))
        {
            if (!System.Buffers.Text.Base64.IsValid(bytes.AsSpan(line)))
            {
                return false;
            }
        }

        return true;
    }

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
        var (seen, open, lacking) = (new HashSet<Cid> { root }, new Stack<Cid>([root]), 0);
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
