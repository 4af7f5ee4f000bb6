using Wetware.Cli.ConsoleIO;

namespace Wetware.Cli.Tests.BadInput;

public sealed class PrintableTests
{
    [Theory]
    [InlineData("a\nb", @"a\x0ab")]
    [InlineData("a\u202eb", @"a\u202eb")]
    [InlineData("שלום", "שלום")]
    public void Stored_text_cannot_change_the_rest_of_its_row(string text, string printed) => Assert.Equal(printed, Printable.Of(text));
}
