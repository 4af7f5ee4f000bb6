using System.CommandLine.Parsing;
using Wetware.Core.Files;

namespace Wetware.Cli.Parsing;

/// <summary>Replaces <c>@file</c> by the words in that file. Lines that start with # are comments.</summary>
internal sealed class ResponseFiles
{
    private const int BytesMax = 1 << 20;

    /// <summary>The most argument files for one command line. The limit stops a file that includes itself.</summary>
    private const int CountMax = 16;

    private int _count;

    /// <exception cref="UsageException">The file cannot be read.</exception>
    public void Expand(List<string> words, int index)
    {
        var path = words[index][1..];
        if (++_count > CountMax)
        {
            throw new UsageException($"@{path}: a command line can name {CountMax} files of arguments.");
        }

        try
        {
            var lines = TextFile
                .Read(path, BytesMax)
                .Split('\n', StringSplitOptions.TrimEntries)
                .Where(static line => line is not ['#', ..]);
            words.RemoveAt(index);
            words.InsertRange(index, lines.SelectMany(CommandLineParser.SplitCommandLine));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new UsageException($"'@{path}' stands for a file of arguments, but {TextFile.Explain(path, failure)}.");
        }
    }
}
