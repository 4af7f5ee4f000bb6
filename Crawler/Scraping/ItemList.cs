using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Collects the items (the extracted records) of one page as JSON, and enforces the limits on their number and total size.
/// </summary>
internal sealed class ItemList
{
    /// <summary>Items are stored with minimal JSON escaping. Code that shows them in HTML or a terminal must escape them itself.</summary>
    private static readonly JsonSerializerOptions s_compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private readonly List<string> _items = [];
    private long _bytes;

    public IReadOnlyList<string> Items => _items;

    public static InvalidDataException TooLarge() =>
        new(
            FormattableString.Invariant(
                $"the items of the page are more than {ScrapeLimits.ItemsMax:N0}, or larger than {ScrapeLimits.ItemBytesMax >> 20} MiB"
            )
        );

    public static string TextOf(JsonNode value) => value.ToJsonString(s_compact);

    /// <exception cref="InvalidDataException">A text of this length exceeds the size limit of items.</exception>
    public static void RequireRoom(long characters)
    {
        if (characters > ScrapeLimits.ItemBytesMax)
        {
            throw TooLarge();
        }
    }

    /// <exception cref="InvalidDataException">The items exceed a limit.</exception>
    public void Add(JsonObject item)
    {
        _items.Add(TextOf(item));
        _bytes += Encoding.UTF8.GetByteCount(_items[^1]);
        if (_bytes > ScrapeLimits.ItemBytesMax || _items.Count > ScrapeLimits.ItemsMax)
        {
            throw TooLarge();
        }
    }
}
