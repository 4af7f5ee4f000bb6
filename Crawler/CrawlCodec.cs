using System.Diagnostics.CodeAnalysis;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol;
using Wire = Wetware.Protocol.Crawls.Generated;

namespace Wetware.Crawler;

/// <summary>Encodes and decodes the messages of a crawl's URL queue: <c>crawl.capnp</c>.</summary>
internal static class CrawlCodec
{
    /// <summary>Encodes a URL task.</summary>
    public static byte[] Encode(UrlTask task)
    {
        ArgumentNullException.ThrowIfNull(task);
        Invariant.Check(task.Url.Text.Length <= Limits.UrlCharactersMax);
        using var message = new MessageBuilder();
        var wire = message.InitRoot<Wire.UrlTask.Builder>();
        wire.SetUrl(task.Url.Text);
        wire.Depth = task.Depth;
        wire.IsProbe = task.IsProbe;
        wire.IsRedirectTemporary = task.IsRedirectTemporary;
        wire.IsDone = task.IsDone;
        wire.SitemapLevel = task.SitemapLevel;
        wire.SetReferrer(task.Referrer);
        if (task.Validators.Length > 0 || task.Hops.Count + task.RobotsHops.Count > 0)
        {
            TextList.Write(wire.InitRobotsHops(task.RobotsHops.Count), [.. task.RobotsHops.Select(static hop => hop.Text)]);
            wire.SetValidators(task.Validators);
            TextList.Write(wire.InitHops(task.Hops.Count), [.. task.Hops.Select(static hop => hop.Text)]);
        }

        return message.ToArray();
    }

    /// <summary>Decodes a URL task. Returns false if the bytes are malformed or the URL is not canonical.</summary>
    public static bool TryDecodeTask(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out UrlTask? task)
    {
        task = null;
        using var message = new MessageReader();
        try
        {
            message.Open(bytes);
            var wire = message.GetRoot<Wire.UrlTask.Reader>();
            var text = wire.Url.ToString();
            if (!CanonicalUrl.TryParse(text, out var url) || url.Text != text)
            {
                return false;
            }

            task = new UrlTask(url, wire.Depth, wire.Referrer.ToString())
            {
                Validators = wire.Validators.ToString(),
                Hops = [.. TextList.Read(wire.Hops).Select(Hop)],
                RobotsHops = [.. TextList.Read(wire.RobotsHops).Select(Hop)],
                IsProbe = wire.IsProbe,
                IsRedirectTemporary = wire.IsRedirectTemporary,
                IsDone = wire.IsDone,
                SitemapLevel = wire.SitemapLevel,
            };
            return true;
        }
        catch (DecodeException)
        {
            return false;
        }
    }

    private static CanonicalUrl Hop(string text) =>
        CanonicalUrl.TryParse(text, out var url) ? url : throw new DecodeException("the target of a redirect is not a URL");
}
