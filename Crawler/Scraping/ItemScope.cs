using System.Text.Json.Nodes;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// The starting point from which the selectors and JSONPaths for the fields of one item (an extracted record) are evaluated.
/// </summary>
/// <param name="Element">The index, in document order, of the element in which CSS selectors search.</param>
/// <param name="Json">The root value for JSONPaths; null to use the JSON scripts of the page.</param>
internal readonly record struct ItemScope(int Element, JsonNode? Json);
