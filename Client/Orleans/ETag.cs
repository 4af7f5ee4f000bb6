using System.Globalization;

namespace Wetware.Orleans;

/// <summary>Converts between Orleans ETags and the revisions of keys. A key that does not exist has no ETag.</summary>
internal static class ETag
{
    public static string Of(ulong revision) => revision.ToString(CultureInfo.InvariantCulture);

    /// <summary>
    /// Returns "revision+count" for a <see cref="LargeState"/> that is split over further keys. The count is the number of keys besides the
    /// first, and tells the next write how many to replace or delete.
    /// </summary>
    public static string Of(ulong revision, int further) => further == 0 ? Of(revision) : $"{Of(revision)}+{Of((ulong)further)}";

    public static (ulong Revision, int Further) Split(string? etag) =>
        etag?.Split('+') is [var revision, var count] && ToRevision(count) is > 0 and < LargeState.PartsMax and var further
            ? (ToRevision(revision), (int)further)
            : (ToRevision(etag), 0);

    /// <summary>
    /// The revision that an ETag names. An ETag of another provider gives a revision that no key has, so a write with it fails.
    /// </summary>
    public static ulong ToRevision(string? etag) =>
        string.IsNullOrEmpty(etag) ? 0
        : ulong.TryParse(etag, NumberStyles.None, CultureInfo.InvariantCulture, out var revision) ? revision
        : ulong.MaxValue;
}
