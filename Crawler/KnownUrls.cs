namespace Wetware.Crawler;

/// <summary>
/// A lossy cache of keys that the frontier (the crawl's URL queue) has seen, so that a node does not replicate a site's menu links with
/// every page. It may forget a key, but has no false positives. Safe for concurrent use, because each slot is written atomically.
/// </summary>
internal sealed class KnownUrls
{
    private const int Places = 1 << 16;
    private const int CharactersMax = 256;
    private readonly string?[] _keys = new string?[Places];

    public bool Contains(string key) => Place(key) == key;

    public void Add(string key)
    {
        if (key.Length <= CharactersMax)
        {
            Place(key) = key;
        }
    }

    private ref string? Place(string key) => ref _keys[StringComparer.Ordinal.GetHashCode(key) & (Places - 1)];
}
