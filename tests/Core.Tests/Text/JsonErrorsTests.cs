using System.Text.Json;
using Wetware.Core.Text;

namespace Wetware.Core.Tests.Text;

/// <summary>An error in JSON names its line as an editor does.</summary>
public sealed class JsonErrorsTests
{
    [Theory]
    [InlineData("{\n\"a\": 1,\n}", "line 3: the JSON object contains a trailing comma")]
    [InlineData("[NaN]", "line 1: 'N' is an invalid start of a value")]
    public void It_has_no_advice_for_programmers(string json, string message) =>
        Assert.Equal(message, JsonErrors.Explain(Assert.ThrowsAny<JsonException>(() => JsonDocument.Parse(json).Dispose())));
}
