using System.Globalization;

namespace Wetware.Orleans;

/// <summary>An ETag is the revision of a key, and a key that does not exist has none.</summary>
internal static class ETag
{
    public static string Of(ulong revision) => revision.ToString(CultureInfo.InvariantCulture);

    /// <summary>The ETag of a <see cref="LargeState"/> also counts its further parts, which the next write must replace.</summary>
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
