using Microsoft.AspNetCore.Http;
using static Wetware.Cli.Tests.Crawling.ScriptedSite;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>A generated shop that answers properly, changes each night, and has links that lead to no product.</summary>
internal sealed class HealthyShop
{
    private const int PageSize = 6;
    private static readonly string[] s_categories = ["mugs", "teas", "pots", "sale"];

    private static readonly Dictionary<string, Func<object>> s_oddities = new(StringComparer.Ordinal)
    {
        ["/staff"] = static () => Results.StatusCode(403),
        ["/admin/"] = static () => Results.StatusCode(401),
        ["/search"] = static () => Results.StatusCode(400),
        ["/api/stock"] = static () => Results.StatusCode(501),
        ["/old-offers"] = static () => Results.StatusCode(410),
        ["/sizes"] = static () => "<table><tr><td>M<td>96 cm</table>",
        ["/help/returns"] = static () => "<p>Within 30 days",
        ["/help/faq"] = static () => "<p>Ask us" + Links("/"),
        ["/account"] = static () => Results.Redirect("/login"),
        ["/login"] = static () => "<form method=post><input type=password></form>",
        ["/checkout"] = static () => Results.Redirect("/"),
        ["/language"] = static () => Results.Redirect("/language"),
        ["/out/1"] = static () => Results.Redirect("http://127.0.0.1:1/partner"),
        ["/cart.json"] = static () => Results.Text("{}", "application/json"),
        ["/terms.pdf"] = static () => Results.Text("%PDF-1.7", "application/pdf"),
        ["/humans.txt"] = static () => Results.Text("Ann", "text/plain"),
    };

    private readonly Random _random;
    private readonly List<Product> _products = [];
    private readonly bool _hasSlugs;
    private string[] _footer = [];
    private int _added;

    public HealthyShop(Random random)
    {
        _random = random;
        _hasSlugs = random.Next(2) == 0;
        Add(random.Next(20, 40));
    }

    /// <summary>What the page of a product answers while its category links to it.</summary>
    private enum Listing
    {
        OnSale,
        NotFound,
        Notice,
        Redirect,
    }

    /// <summary>The name and the price of each product that is on sale.</summary>
    public IEnumerable<string> Rows =>
        _products.Where(static one => one.Listing == Listing.OnSale).Select(static one => $"{one.Name},{one.Price}.50");

    /// <summary>The products that are gone without status 404. Nothing tells them from those behind a wall or a waiting room.</summary>
    public int Withdrawn => _products.Count(static one => one.Listing is Listing.Redirect or Listing.Notice);

    public void Change()
    {
        _footer = [.. s_oddities.Keys.Where(_ => _random.Next(4) > 0)];

        // On some nights, a whole category or a third of the range goes.
        var emptied = _random.Next(6) == 0 ? _random.GetItems(s_categories, 1)[0] : null;
        var share = _random.Next(6) == 0 ? 0.4 : 0.05;
        var gone = _products.Where(one => one.Category == emptied || _random.NextDouble() < share).Take(Rows.Count() / 3).ToList();
        _products.RemoveAll(gone.Contains);
        _products[_random.Next(_products.Count)].Listing = (Listing)_random.Next(4);
        _products.ForEach(one => one.Price += _random.Next(2));
        Add(Rows.Count() < 15 ? 10 : _random.Next(4));
    }

    public object? Answer(string path, HttpContext context) =>
        path.Split('/') switch
        {
            _ when s_oddities.TryGetValue(path, out var answer) => answer(),
            _ when context.Request.Query.ContainsKey("add-to-cart") => Results.StatusCode(405),
            [_, ""] => Page("Shop", Links(s_categories.Select(static name => $"/c/{name}")) + Links(_footer)),
            [_, "c", var name] => Category(name, int.TryParse(context.Request.Query["page"], out var page) ? page : 0),
            [_, "p", var name] => Detail(_products.Find(one => one.Name == name)),
            [_, "p", _, "review"] => Results.Redirect("/login"),
            [_, "wishlist", ..] => Results.StatusCode(403),
            _ => null,
        };

    private static string Page(string title, string body) => $"<title>{title}</title><nav>{Links("/", "/c/sale", "/c/mugs")}</nav>{body}";

    private static string Offer(Product product) => $"<div class=offer><b>{product.Name}</b><p class=price>{product.Price}.50</div>";

    private static object? Detail(Product? product) =>
        product?.Listing switch
        {
            Listing.OnSale => Page(
                product.Name,
                Offer(product) + Links($"/p/{product.Name}/review", $"/wishlist/{product.Name}", $"/?add-to-cart={product.Name}")
            ),
            Listing.Notice => Page("No longer available", "Sorry."),
            Listing.Redirect => Results.Redirect("/"),
            _ => null,
        };

    private string Category(string name, int page)
    {
        var rest = _products.Where(one => one.Category == name).Skip(page * PageSize).ToList();
        var next = rest.Count > PageSize ? Links($"/c/{name}?page={page + 1}") : "";
        return Page(name, Links(rest.Take(PageSize).Select(static one => $"/p/{one.Name}")) + next);
    }

    private void Add(int count)
    {
        for (var i = 0; i < count; i++)
        {
            var number = $"{++_added}";
            var name = _hasSlugs ? string.Concat(number.Select(static digit => (char)(digit - '0' + 'a'))) : number;
            _products.Add(new(name, _random.GetItems(s_categories, 1)[0]) { Price = _random.Next(1, 90) });
        }
    }

    private sealed record Product(string Name, string Category)
    {
        public int Price { get; set; }

        public Listing Listing { get; set; }
    }
}
