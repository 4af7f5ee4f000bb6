using System.Diagnostics.CodeAnalysis;
using Wetware.Capnp;

namespace Wetware.Protocol.Crawls;

/// <summary>Encodes and decodes the messages of the results queue: <c>crawl.capnp</c>.</summary>
internal static class PageItemCodec
{
    /// <summary>The number of counts of skipped links that every release writes. The count of sign-out links follows them.</summary>
    private const int SkipReasons = 6;

    /// <summary>Encodes a page item.</summary>
    public static byte[] Encode(PageItem item)
    {
        ArgumentNullException.ThrowIfNull(item);
        using var message = new MessageBuilder();
        var wire = message.InitRoot<Generated.PageItem.Builder>();
        wire.SetUrl(item.Url);
        wire.SetFinalUrl(item.FinalUrl);
        wire.Outcome = (Generated.PageItem.Outcome)item.Outcome;
        wire.Status = (ushort)item.Status;
        wire.Depth = item.Depth;
        wire.Redirects = (ushort)item.Redirects;
        wire.Attempts = item.Attempts;
        wire.SetTitle(item.Title);
        wire.SetContentType(item.ContentType);
        wire.Length = item.Length;
        wire.SetContentHash(item.ContentHash.Span);
        wire.Links = item.Links;
        wire.FetchedAt = item.FetchedAt;
        wire.Elapsed = item.ElapsedMilliseconds;
        wire.SetError(item.Error);
        wire.SetReferrer(item.Referrer);
        wire.NoIndex = item.NoIndex;
        wire.SetExtracted(item.Extracted);
        wire.SetExtractError(item.ExtractError);
        wire.NoFollow = item.NoFollow;
        wire.NoArchive = item.NoArchive;
        wire.IsRedirectTemporary = item.IsRedirectTemporary;
        wire.IsGuess = item.IsGuess;
        wire.IsBodyCut = item.IsBodyCut;
        wire.LinksCut = item.LinksCut;
        wire.SetCanonical(item.Canonical);
        wire.SetLanguage(item.Language);
        wire.SetCharset(item.Charset);
        wire.SetETag(item.ETag);
        wire.SetLastModified(item.LastModified);
        wire.UnchangedSince = item.UnchangedSince;
        if (item.Items.Count + item.Targets.Count > 0)
        {
            TextList.Write(wire.InitItems(item.Items.Count), item.Items);
            TextList.Write(wire.InitTargets(item.Targets.Count), item.Targets);
        }

        if (item.Skipped != default)
        {
            var counts = wire.InitSkipped(SkipReasons + 1);
            counts[SkipReasons] = item.Skipped.SignOut;
            (counts[0], counts[1], counts[2], counts[3], counts[4], counts[5]) = item.Skipped;
        }

        if (item.Anchors is { } anchors)
        {
            wire.SetAnchors(string.Join('\n', anchors));
        }

        if (item.FragmentTargets.Count > 0)
        {
            wire.SetFragmentTargets(string.Join('\n', item.FragmentTargets));
        }

        return message.ToArray();
    }

    /// <summary>Decodes a page item. Returns false if the bytes are malformed.</summary>
    public static bool TryDecode(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out PageItem? item)
    {
        item = null;
        using var message = new MessageReader();
        try
        {
            message.Open(bytes);
            item = Read(message.GetRoot<Generated.PageItem.Reader>());
            return true;
        }
        catch (Exception failure) when (failure is DecodeException or Core.WetwareException)
        {
            return false;
        }
    }

    private static PageItem Read(Generated.PageItem.Reader wire) =>
        new()
        {
            Url = wire.Url.ToString(),
            FinalUrl = wire.FinalUrl.ToString(),
            Outcome = (PageOutcome)wire.Outcome,
            Status = wire.Status,
            Depth = wire.Depth,
            Redirects = wire.Redirects,
            Attempts = wire.Attempts,
            Title = wire.Title.ToString(),
            ContentType = wire.ContentType.ToString(),
            Length = wire.Length,
            ContentHash = wire.ContentHash.ToArray(),
            Links = wire.Links,
            FetchedAt = wire.FetchedAt,
            ElapsedMilliseconds = wire.Elapsed,
            Error = wire.Error.ToString(),
            Referrer = wire.Referrer.ToString(),
            NoIndex = wire.NoIndex,
            Extracted = wire.Extracted.ToString(),
            ExtractError = wire.ExtractError.ToString(),
            NoFollow = wire.NoFollow,
            NoArchive = wire.NoArchive,
            IsRedirectTemporary = wire.IsRedirectTemporary,
            IsGuess = wire.IsGuess,
            IsBodyCut = wire.IsBodyCut,
            LinksCut = wire.LinksCut,
            Canonical = wire.Canonical.ToString(),
            Language = wire.Language.ToString(),
            Charset = wire.Charset.ToString(),
            ETag = wire.ETag.ToString(),
            LastModified = wire.LastModified.ToString(),
            UnchangedSince = wire.UnchangedSince,
            Items = wire.Items.Count > 0 ? TextList.Read(wire.Items) : [],
            Targets = wire.Targets.Count > 0 ? TextList.Read(wire.Targets) : [],
            Skipped = wire.Skipped is { Count: >= SkipReasons } n
                ? new SkippedLinks(n[0], n[1], n[2], n[3], n[4], n[5]) { SignOut = n.Count > SkipReasons ? n[SkipReasons] : 0 }
                : default,
            Anchors = wire.HasAnchors ? wire.Anchors.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries) : null,
            FragmentTargets = wire.HasFragmentTargets ? wire.FragmentTargets.ToString().Split('\n') : [],
        };
}
