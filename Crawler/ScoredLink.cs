namespace Wetware.Crawler;

/// <summary>A link that a WebAssembly program or another item processor has found in a page.</summary>
/// <param name="Url">Its target.</param>
/// <param name="Score">The link's priority in the URL queue, from 0 to 7; null if the rules of the crawl decide.</param>
internal readonly record struct ScoredLink(CanonicalUrl Url, byte? Score);
