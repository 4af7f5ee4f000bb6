using Wetware.Host.Services.Crawling;

namespace Wetware.Host.Tests.Stories;

/// <summary>Items are checked against a schema, which cannot harm the node.</summary>
public sealed class ItemSchemaTests
{
    [Theory]
    [InlineData("{'name':'aa'}", "fits")]
    [InlineData("{'name':1}", "the item does not fit the schema at '/name'")]
    [InlineData("{}", "the item does not fit the schema at ''")]
    [InlineData("text", "the item is not JSON")]
    [InlineData("{'name':'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaab'}", "the item cannot be checked")]
    public void An_item_fits_or_is_told_why_not(string item, string answer)
    {
        var schema = Read(
            "{'required':['name'],'properties':{'name':{'$ref':'#/$defs/n'}}," + "'$defs':{'n':{'type':'string','pattern':'^(a|aa)+$'}}}"
        );
        Assert.StartsWith(answer, schema.Reject(item.Replace('\'', '"')) ?? "fits", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{'dependencies':{'a':['b']}}", "{'a':1,'b':2}", "{'a':1}")]
    [InlineData("{'items':[{'type':'string'}]}", "['a']", "[1]")]
    [InlineData("{'prefixItems':[{'type':'string'}]}", "['a']", "[1]")]
    public void A_schema_that_names_no_draft_can_have_the_keywords_of_any(string text, string fitting, string other)
    {
        Assert.Null(Read(text).Reject(fitting.Replace('\'', '"')));
        Assert.NotNull(Read(text).Reject(other.Replace('\'', '"')));
    }

    [Theory]
    [InlineData("{'$ref':'#'}")]
    [InlineData("{'$ref':'http://127.0.0.1:1/other'}")]
    [InlineData("{'$ref':'#/$defs/a ','$defs':{'a':true,'a ':true}}")]
    [InlineData("{'type':5}")]
    [InlineData("{")]
    public void A_schema_that_is_broken_endless_or_remote_is_refused(string text) => Assert.Throws<FormatException>(() => Read(text));

    private static ItemSchema Read(string text) => new(text.Replace('\'', '"'));
}
