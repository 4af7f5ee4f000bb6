using System.Text;
using Wetware.Core;

namespace Wetware.Host.Platform.Storage;

/// <summary>
/// The file <c>policy</c> of a data folder: the cluster's policy, and its checksum in a comment, so that all releases can read it. The file is
/// empty if there is no policy. Releases before 0.4.0 write no checksum.
/// </summary>
internal static class PolicyCopy
{
    public const string FileName = "policy";

    private const string Prefix = "\n# wetware-checksum ";

    public static string Seal(string policy) =>
        policy.Length == 0 ? "" : FormattableString.Invariant($"{policy}{Prefix}{Crc32C.Of(Encoding.UTF8.GetBytes(policy)):x8}\n");

    /// <summary>
    /// Returns the policy in the content of a file; null if the checksum does not match. Content without a checksum is returned as it is.
    /// </summary>
    public static string? Open(string file)
    {
        var end = file.LastIndexOf(Prefix, StringComparison.Ordinal);
        return end < 0 ? file
            : file == Seal(file[..end]) ? file[..end]
            : null;
    }

    public static bool IsSealed(string file) => file.Length == 0 || file.Contains(Prefix, StringComparison.Ordinal);
}
