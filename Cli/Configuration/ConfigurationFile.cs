using Tomlyn;
using Tomlyn.Serialization;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Host.Platform.Settings;

namespace Wetware.Cli.Configuration;

/// <summary>
/// Reads options from a TOML file with lines such as <c>join-timeout = "1m"</c>. The name of a table is a prefix for its options:
/// <c>[processes]</c> and <c>count-max = 10</c> mean <c>processes-count-max = 10</c>.
/// </summary>
internal sealed class ConfigurationFile
{
    private const int BytesMax = 1 << 20;

    private readonly string _path;
    private readonly IReadOnlyCollection<string> _known;
    private readonly List<GivenValue> _values = [];

    private ConfigurationFile(string path, IReadOnlyCollection<string> known) => (_path, _known) = (path, known);

    /// <summary>Reads a file whole.</summary>
    /// <param name="path">The path of the file.</param>
    /// <param name="known">The names of the options that the file may set, without the leading dashes.</param>
    /// <param name="option">The command-line option that named the file, for error messages.</param>
    /// <exception cref="WetwareOptionsException">
    /// The file cannot be read, or a line is invalid. The message names the first invalid line.
    /// </exception>
    public static IReadOnlyList<GivenValue> Read(string path, IReadOnlyCollection<string> known, string option = "--config")
    {
        var file = new ConfigurationFile(path, known);
        var text = "";
        try
        {
            text = TextFile.Read(path, BytesMax);
            FileMarkers.Require(text, path);
            var reader = TomlReader.Create(text);
            while (reader.Read())
            {
                if (reader.TokenType == TomlTokenType.PropertyName)
                {
                    file.ReadEntry(reader, "");
                }
            }

            return file._values;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new WetwareOptionsException($"{option} {TextFile.Explain(path, failure)}");
        }
        catch (TomlException failure)
        {
            // The parser repeats the text that it cannot read.
            var what = text.Contains(SecretOptions.ValueName, StringComparison.OrdinalIgnoreCase)
                ? "this line is not valid TOML; a text needs quotes"
                : failure.Diagnostics.FirstOrDefault()?.Message ?? failure.Message;
            throw new WetwareOptionsException($"{path}:{failure.Line}: {what.ReplaceLineEndings(" ")}");
        }
    }

    private void ReadEntry(TomlReader reader, string above)
    {
        var (name, line) = (above + reader.PropertyName, reader.Line);
        name = _known.Contains(name) ? name : _known.FirstOrDefault(known => Setting.IsSame(known, name), name);
        reader.Read();
        var isKnown = _known.Contains(name);
        if (reader.TokenType == TomlTokenType.StartTable && !isKnown)
        {
            while (reader.Read() && reader.TokenType != TomlTokenType.EndTable)
            {
                ReadEntry(reader, name + "-");
            }

            return;
        }

        Require(isKnown, line, $"unknown key '{name}'{NearestName.Advice(name, _known)}");
        Require(_values.TrueForAll(value => value.Name != name), line, $"'{name}' is set twice");
        _values.Add(new GivenValue(name, ReadTexts(reader, line), $"{_path}:{line}"));
    }

    private List<string> ReadTexts(TomlReader reader, int line)
    {
        var texts = new List<string>();
        if (reader.TokenType == TomlTokenType.StartArray)
        {
            while (reader.Read() && reader.TokenType != TomlTokenType.EndArray)
            {
                texts.Add(ReadText(reader, line));
            }
        }
        else if (reader.TokenType == TomlTokenType.StartTable)
        {
            while (reader.Read() && reader.TokenType != TomlTokenType.EndTable)
            {
                var key = reader.PropertyName;
                reader.Read();
                texts.Add($"{key}={ReadText(reader, line)}");
            }
        }
        else
        {
            texts.Add(ReadText(reader, line));
        }

        return texts;
    }

    private string ReadText(TomlReader reader, int line)
    {
        var isScalar = reader.TokenType is not (TomlTokenType.StartArray or TomlTokenType.StartTable);
        Require(isScalar, line, "a value inside a list or a table must be a simple value");
        return reader.TokenType == TomlTokenType.String ? reader.GetString() : reader.GetRawText();
    }

    private void Require(bool holds, int line, string what)
    {
        if (!holds)
        {
            throw new WetwareOptionsException($"{_path}:{line}: {what}");
        }
    }
}
