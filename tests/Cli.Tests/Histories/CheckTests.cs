using System.Text;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Histories;

/// <summary><c>ww check</c> has an exit code for each verdict, and another for bad input.</summary>
public sealed class CheckTests
{
    private const string Start = "0 :invoke :write 1\n1 :invoke :write 2\n0 :ok :write 1\n1 :ok :write 2\n0 :invoke :read nil\n";

    [Theory]
    [InlineData("0 :ok :read 1", "1GiB", 0, "linearizable: 3 operations")]
    [InlineData("0 :ok :read nil", "1GiB", 1, "line 5, client 0")]
    [InlineData("0 :ok :read \"\u00ff\"", "1GiB", 2, "line 6: this is not UTF-8")]
    [InlineData("0 :ok :read 1", "1", 6, "memory budget")]
    public async Task The_exit_code_is_the_verdict(string last, string memory, int code, string text)
    {
        var folder = Directory.CreateTempSubdirectory("ww-check-");
        try
        {
            var (history, page) = (Path.Combine(folder.FullName, "history"), Path.Combine(folder.FullName, "page.html"));
            await File.WriteAllTextAsync(history, Start + last, Encoding.Latin1);
            var ended = await Ww.RunAsync("check", history, "--model", "register", "--memory-limit", memory, "--html", page);
            Assert.Equal(code, ended.Code);
            Assert.Contains(text, ended.Output + ended.Error, StringComparison.Ordinal);
            Assert.Equal(code != 2, File.Exists(page));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
