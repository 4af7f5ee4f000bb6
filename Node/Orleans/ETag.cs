using System.Globalization;

namespace Wetware.Orleans;

/// <summary>An ETag is the revision of a key, and a key that does not exist has none.</summary>
internal static class ETag
{
    public static string Of(ulong revision) => revision.ToString(CultureInfo.InvariantCulture);

    /// <summary>The ETag of another provider gives a revision that no key has.</summary>
    public static ulong ToRevision(string? etag) =>
        string.IsNullOrEmpty(etag) ? 0
        : ulong.TryParse(etag, NumberStyles.None, CultureInfo.InvariantCulture, out var revision) ? revision
        : ulong.MaxValue;
}
