using Wetware.Capnp;
using Wetware.Core;
using TextReader = Wetware.Capnp.TextReader;

namespace Wetware.Protocol;

/// <summary>Encodes and decodes lists of strings.</summary>
internal static class TextList
{
    /// <summary>
    /// The largest list, in bytes. All entries of a list can point to the same long text, so even a short message can exceed this.
    /// </summary>
    private const int ListBytesMax = 4 << 20;

    /// <summary>The heap overhead that is counted for each string, in bytes.</summary>
    private const int BytesEach = 32;

    /// <exception cref="WetwareException">The list is too large.</exception>
    public static string[] Read(PointerListReader<TextReader> wire) => Read(wire, "a list of texts", ExceededLimit.Of(ListBytesMax));

    /// <exception cref="WetwareException">The list exceeds the limit, in bytes.</exception>
    public static string[] Read(PointerListReader<TextReader> wire, string what, ExceededLimit limit)
    {
        var bytes = (long)wire.Count * BytesEach;
        PeerText.Require(what, bytes, limit);
        var texts = new string[wire.Count];
        for (var i = 0; i < texts.Length; i++)
        {
            var text = wire[i];
            PeerText.Require(what, bytes += text.Length, limit);
            texts[i] = text.ToString();
        }

        return texts;
    }

    public static void Write(PointerListBuilder<TextBuilder> wire, IReadOnlyList<string> texts)
    {
        for (var i = 0; i < texts.Count; i++)
        {
            wire.SetText(i, texts[i]);
        }
    }
}
