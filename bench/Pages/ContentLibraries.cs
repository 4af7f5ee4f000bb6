using System.CommandLine;
using System.Text.Json;

namespace Wetware.Bench.Pages;

/// <summary>Runs SmartReader and ReverseMarkdown alone, for the comparison in <c>fuzz/Crawler/Differential</c>.</summary>
internal static class ContentLibraries
{
    public static Command Command()
    {
        var command = new Command(
            "content-libraries",
            "For each JSON line [page, content], prints [SmartReader's article, ReverseMarkdown's content]."
        )
        {
            Hidden = true,
        };
        command.SetAction(_ =>
        {
            var converter = new ReverseMarkdown.Converter(
                new() { GithubFlavored = true, Tags = { Unknown = ReverseMarkdown.Config.UnknownTagsOption.Bypass } }
            );
            while (Console.ReadLine() is { } line && JsonSerializer.Deserialize<string[]>(line) is [{ Length: > 0 } page, var content])
            {
                using var reader = new SmartReader.Reader("http://page.invalid/", page);
                Console.WriteLine(JsonSerializer.Serialize<string[]>([reader.GetArticle().Content, converter.Convert(content)]));
            }
        });
        return command;
    }
}
