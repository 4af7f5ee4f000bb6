using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Protocol.Routing;

namespace Wetware.Host.Services.Detached;

/// <summary>Checks the specification of a detached program against the rules that do not depend on the state of the cluster.</summary>
internal static class SpecRules
{
    private const long FolderBytesMin = 8 << 10;

    /// <exception cref="WetwareException">The specification is invalid.</exception>
    public static void Check(ProgramSpec spec, long nodeFolderBytes)
    {
        Require(
            IsPath(spec.Name),
            $"the name of a program has 1 to {Limits.NameBytesMax} bytes without spaces and stars, and no part between slashes is empty, '.' or '..'"
        );
        Require(
            spec.Anchor.Length == 0
                || (IsPath(spec.Anchor) && Ascii.IsValid(spec.Anchor) && !spec.Anchor.Contains('\\', StringComparison.Ordinal)),
            $"the anchor of a program is a path below a node, such as jobs/hello, of up to {Limits.NameBytesMax} ASCII characters"
        );
        Require(spec.Node.Length == 0 || spec.Query is null, "a program has a node or a query, not both");
        Require(
            ParseQuery(spec.Query).Limit == long.MaxValue,
            "the query of a detached program cannot have a LIMIT; give it a count (--count)"
        );
        Require(spec.Count is >= 0 and <= Limits.InstancesMax, $"the count of a program must be from 0 to {Limits.InstancesMax}");
        Require(Enum.IsDefined(spec.Restart), "the restart policy is unknown");
        Require(!spec.Arguments.Any(static text => text.Contains('\0', StringComparison.Ordinal)), "an argument cannot contain NUL");
        var most = nodeFolderBytes / 4 * 3;
        Require(
            spec.FolderBytes == 0 || (spec.FolderBytes >= FolderBytesMin && spec.FolderBytes <= most),
            $"a private folder has from {SizeText.Format(FolderBytesMin)} to {SizeText.Format(most)}, three quarters of processes-folder-bytes-max"
        );
        new LockOptions { TimeToLive = spec.LockTimeToLive }.Validate();
    }

    public static Query ParseQuery(string? text) =>
        string.IsNullOrWhiteSpace(text) ? Query.All
        : QueryParser.TryParse(text, out var query, out var error) ? query
        : throw new WetwareException(FailureReason.Invalid, $"bad query: {error.Message}");

    public static bool IsPath(string text) =>
        Encoding.UTF8.GetByteCount(text) <= Limits.NameBytesMax
        && !text.Any(static one => char.IsControl(one) || char.IsWhiteSpace(one) || one == '*')
        && !Array.Exists(text.Split('/'), static part => part is "" or "." or "..");

    private static void Require(bool holds, string refusal)
    {
        if (!holds)
        {
            throw new WetwareException(FailureReason.Invalid, refusal);
        }
    }
}
