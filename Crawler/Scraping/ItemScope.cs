using System.Text.Json.Nodes;

namespace Wetware.Crawler.Scraping;

/// <summary>Where the fields of an item start.</summary>
/// <param name="Element">The number of the element for selectors.</param>
/// <param name="Json">The value for paths; null for the JSON scripts of the page.</param>
internal readonly record struct ItemScope(int Element, JsonNode? Json);
