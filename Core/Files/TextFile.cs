using System.Globalization;
using System.Text;
using Wetware.Core.Text;

namespace Wetware.Core.Files;

/// <summary>
/// Reads text through a <see cref="TextFileReader"/>. The length of a pipe or a device is unknown, so limits apply while reading.
/// </summary>
internal static class TextFile
{
    private const int ReadBytes = 16 << 10;

    /// <summary>Reads a file whole. Each line end becomes LF.</summary>
    /// <exception cref="IOException">It cannot be read, is larger than the limit, or is no text. The message names it.</exception>
    /// <exception cref="UnauthorizedAccessException">It cannot be opened.</exception>
    public static string Read(string path, int bytesMax)
    {
        using var file = Directory.Exists(path)
            ? throw new IOException($"{path} is a folder, not a file")
            : new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        return Read(file, path, bytesMax);
    }

    /// <summary>Reads a stream to its end. Each line end becomes LF.</summary>
    /// <exception cref="IOException">It cannot be read, is larger than the limit, or is no text. The message names it.</exception>
    public static string Read(Stream input, string name, int bytesMax)
    {
        var buffer = new byte[ReadBytes];
        using var all = new MemoryStream();
        while (input.Read(buffer) is > 0 and var count)
        {
            all.Write(
                buffer,
                0,
                all.Length + count <= bytesMax
                    ? count
                    : throw new IOException($"{name} is larger than the limit of {SizeText.Format(bytesMax)}")
            );
        }

        all.Position = 0;
        using var text = new TextFileReader(all, name);
        return text.ReadToEnd();
    }

    /// <summary>Says why a file could not be read, beginning with its name.</summary>
    public static string Explain(string path, Exception failure) =>
        failure is FileNotFoundException or DirectoryNotFoundException ? $"{path} does not exist"
        : failure.Message.StartsWith(path, StringComparison.Ordinal) ? failure.Message
        : $"{path}: {failure.Message}";

    /// <summary>Reads lines as they arrive, without their ends, and then closes the stream.</summary>
    /// <exception cref="IOException">
    /// The stream cannot be read, is not text, or has a line above the limit. The message gives the line's number.
    /// </exception>
    public static IEnumerable<string> Lines(Stream input, string name, int lineCharsMax)
    {
        using var text = new TextFileReader(input, name);
        var line = new StringBuilder();
        while (text.Read() is >= 0 and var next)
        {
            if (next == '\n')
            {
                yield return line.ToString();
                line.Clear();
            }
            else if (line.Append((char)next).Length > lineCharsMax)
            {
                throw new IOException(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{name}:{text.Line}: the line is longer than the limit of {lineCharsMax:N0} characters"
                    )
                );
            }
        }

        if (line.Length > 0)
        {
            yield return line.ToString();
        }
    }
}
