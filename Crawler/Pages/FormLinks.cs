using Wetware.Crawler.Urls;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Pages;

/// <summary>Finds the URL that each GET form requests if it is submitted unchanged (WHATWG HTML, section 4.10.22).</summary>
internal sealed class FormLinks(PageDraft page)
{
    private readonly List<(string Name, string Value)> _fields = [];
    private string? _action;
    private (string? Name, bool IsMultiple, int Place) _select;

    public void Read(ReadOnlySpan<char> name, in HtmlScanner scanner)
    {
        var tag = scanner.Tag;
        if (name is "form")
        {
            Submit();
            _action =
                tag.Has("method", "post") || tag.Has("method", "dialog") ? null
                : tag["action"] is { Length: > 0 } action ? action
                : page.Url.Text;
        }
        else if (name is "select")
        {
            _select = (tag["disabled"] is null ? tag["name"] : null, tag["multiple"] is not null, _fields.Count);
        }
        else if (scanner.InForm && tag["disabled"] is null)
        {
            ReadField(name, scanner);
        }
    }

    public void Submit()
    {
        if (_action is not null && _fields.Sum(one => 2L + one.Name.Length + one.Value.Length) <= Limits.UrlCharactersMax)
        {
            var query = string.Join('&', _fields.Select(one => $"{Escape(one.Name)}={Escape(one.Value)}"));
            page.Add(LinkKinds.Forms, $"{HtmlText.Before(_action, "?#").TrimEnd()}?{query}");
        }

        (_action, _select) = (null, default);
        _fields.Clear();
    }

    private void ReadField(ReadOnlySpan<char> name, in HtmlScanner scanner)
    {
        var tag = scanner.Tag;
        if (name is "option" && (tag["selected"] is not null || (!_select.IsMultiple && _fields.Count == _select.Place)))
        {
            _fields.RemoveRange(_select.Place, _select.IsMultiple || _select.Name is null ? 0 : _fields.Count - _select.Place);
            Add(_select.Name, tag["value"] ?? scanner.Text().Trim());
        }
        else if (name is "textarea")
        {
            Add(tag["name"], scanner.Text());
        }
        else if (name is "input")
        {
            var value = tag["type"]?.ToLowerInvariant() switch
            {
                "submit" or "reset" or "button" or "image" => null,
                "checkbox" or "radio" => tag["checked"] is null ? null : tag["value"] ?? "on",
                _ => tag["value"] ?? "",
            };
            Add(tag["name"], value);
        }
    }

    private void Add(string? name, string? value)
    {
        if (name is { Length: > 0 } && value is not null && _fields.Count < Limits.UrlCharactersMax)
        {
            _fields.Add((name, value));
        }
    }

    private string Escape(string text) => Percent.Encode(text, Percent.Form, page.Encoding).Replace(' ', '+');
}
