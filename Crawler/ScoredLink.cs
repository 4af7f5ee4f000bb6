namespace Wetware.Crawler;

/// <summary>A link that a program has found.</summary>
/// <param name="Url">Its target.</param>
/// <param name="Score">0 to 7; null if the rules of the crawl decide.</param>
internal readonly record struct ScoredLink(CanonicalUrl Url, byte? Score);
