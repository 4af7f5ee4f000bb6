namespace Wetware.Crawler;

/// <summary>
/// Some keys that the frontier has seen, so that a node does not replicate the menu of a site with each page. It forgets keys, but never
/// claims a wrong one. Safe for concurrent use, because a place is written at once.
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
