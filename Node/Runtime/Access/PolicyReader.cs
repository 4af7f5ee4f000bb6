using Tomlyn;
using Tomlyn.Serialization;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Host.Platform.Settings;
using Wetware.Host.Sessions;

namespace Wetware.Host.Access;

/// <summary>
/// Reads a policy in TOML. A line such as <c>queues.publish = ["orders/*"]</c> in a section is a list of grants, as
/// <see cref="SessionGrant.Parse"/> reads them: <c>queues.publish=orders/*</c>.
/// </summary>
internal sealed class PolicyReader
{
    /// <summary>
    /// The maximum length of a policy, in characters: thousands of lines. A longer one is refused. A policy is stored as one message in the
    /// replicated state.
    /// </summary>
    public const int BytesMax = 64 << 10;

    /// <summary>The maximum size of a policy file in bytes, enough for the largest policy in any text encoding.</summary>
    private const int FileBytesMax = 512 << 10;

    private readonly string _source;
    private readonly IReadOnlyCollection<string> _services;
    private readonly Dictionary<string, List<string>> _sections = [with(StringComparer.Ordinal)];
    private readonly bool _isStored;

    private PolicyReader(string source, IReadOnlyCollection<string> services, bool isStored)
    {
        _source = source;
        _services = services;
        _isStored = isStored;
    }

    /// <summary>Reads a file.</summary>
    /// <exception cref="WetwareOptionsException">
    /// The file cannot be read or is invalid. The message has the number of the invalid line.
    /// </exception>
    public static ClusterPolicy ReadFile(string path, IReadOnlyCollection<string> services)
    {
        try
        {
            return Read(TextFile.Read(path, FileBytesMax), path, services);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new WetwareOptionsException("policy " + TextFile.Explain(path, failure));
        }
    }

    /// <summary>Reads a policy.</summary>
    /// <param name="text">The policy as TOML.</param>
    /// <param name="source">Its name, for messages.</param>
    /// <param name="services">The names of the node's services.</param>
    /// <param name="isStored">
    /// Whether the cluster has already stored the policy. Then an ambiguous number, such as 1,024MiB, is not refused, but keeps the value
    /// that the first release gave it.
    /// </param>
    /// <exception cref="WetwareOptionsException">The policy is invalid. The message has the number of the invalid line.</exception>
    public static ClusterPolicy Read(string text, string source, IReadOnlyCollection<string> services, bool isStored = false) =>
        new(source, text, ReadGrants(text, source, services, isStored).ToDictionary(one => one.Key, one => SessionGrant.Parse(one.Value)));

    /// <summary>Refuses a policy without a section, which is what a failed template or download leaves.</summary>
    /// <exception cref="WetwareOptionsException">It is empty.</exception>
    public static ClusterPolicy RequireContent(ClusterPolicy policy) =>
        policy.Count == 0
            ? throw new WetwareOptionsException(
                $"{policy.Source} is empty, or has only comments; a policy that grants nothing has the line [anyone], and 'ww policy clear' removes a policy"
            )
            : policy;

    /// <summary>Reads the grants of each section of a policy.</summary>
    /// <inheritdoc cref="Read"/>
    public static Dictionary<string, List<string>> ReadGrants(
        string text,
        string source,
        IReadOnlyCollection<string> services,
        bool isStored
    )
    {
        var policy = new PolicyReader(source, services, isStored);
        policy.Require(text.Length <= BytesMax, 1, $"the policy has {text.Length:N0} characters; the limit is {BytesMax:N0}");
        if (!isStored)
        {
            FileMarkers.Require(text, source);
        }

        try
        {
            var reader = TomlReader.Create(text);
            while (reader.Read())
            {
                if (reader.TokenType == TomlTokenType.PropertyName)
                {
                    policy.ReadSections(reader);
                }
            }
        }
        catch (TomlException failure)
        {
            var what = failure.Diagnostics.FirstOrDefault()?.Message ?? failure.Message;
            throw new WetwareOptionsException($"{source}:{failure.Line}: {what.ReplaceLineEndings(" ")}");
        }

        return policy._sections;
    }

    /// <summary>Reads <c>[anyone]</c>, or all sections for roles or peers.</summary>
    private void ReadSections(TomlReader reader)
    {
        string[] known = [ClusterPolicy.Anyone, ClusterPolicy.Role, ClusterPolicy.Peer];
        var kind = reader.PropertyName!;
        var line = reader.Line;
        Require(known.Contains(kind), line, $"unknown section '{kind}'{NearestName.Advice(kind, known)}");
        reader.Read();
        Require(
            reader.TokenType == TomlTokenType.StartTable,
            line,
            $"'{kind}' must be a section: [{kind}{(kind == known[0] ? "" : ".NAME")}]"
        );
        if (kind == ClusterPolicy.Anyone)
        {
            ReadSection(reader, kind);
            return;
        }

        while (reader.Read() && reader.TokenType != TomlTokenType.EndTable)
        {
            var name = reader.PropertyName!;
            var at = reader.Line;
            Require(kind != ClusterPolicy.Peer || PeerId.TryParse(name, out _), at, $"'{name}' is not a peer id; 'ww auth id' prints it");
            Require(
                kind != ClusterPolicy.Role || !GrantRules.HasAll([name]),
                at,
                $"the role '{name}' has all rights, so it needs no section"
            );
            reader.Read();
            Require(reader.TokenType == TomlTokenType.StartTable, at, $"'{name}' must be a section: [{kind}.{name}]");
            ReadSection(reader, $"{kind}.{name}");
        }
    }

    private void ReadSection(TomlReader reader, string section)
    {
        _sections.TryAdd(section, []);
        while (reader.Read() && reader.TokenType != TomlTokenType.EndTable)
        {
            var service = reader.PropertyName!;
            var line = reader.Line;
            string[] known = [.. _services, GrantText.All];
            Require(known.Contains(service), line, $"unknown service '{service}'{NearestName.Advice(service, known)}");
            reader.Read();
            if (reader.TokenType != TomlTokenType.StartTable)
            {
                ReadNames(reader, section, service, line);
                continue;
            }

            while (reader.Read() && reader.TokenType != TomlTokenType.EndTable)
            {
                var action = $"{service}.{reader.PropertyName}";
                var at = reader.Line;
                reader.Read();
                ReadNames(reader, section, action, at);
            }
        }
    }

    /// <summary>Reads <c>true</c>, a name, or a list of names.</summary>
    private void ReadNames(TomlReader reader, string section, string left, int line)
    {
        if (reader.TokenType == TomlTokenType.StartArray)
        {
            while (reader.Read() && reader.TokenType != TomlTokenType.EndArray)
            {
                Require(reader.TokenType == TomlTokenType.String, reader.Line, $"the names for '{left}' must be texts in quotation marks");
                Add(section, $"{left}={reader.GetString()}", reader.Line);
            }

            return;
        }

        Require(
            reader.TokenType is TomlTokenType.String or TomlTokenType.Boolean or TomlTokenType.Integer,
            line,
            $"'{left}' needs true, a name, or a list of names"
        );
        var value = reader.TokenType == TomlTokenType.String ? reader.GetString() : reader.GetRawText();
        Require(value != "false" || reader.TokenType == TomlTokenType.String, line, $"a policy only grants, so leave out '{left}'");
        Add(section, reader.TokenType == TomlTokenType.Boolean ? left : $"{left}={value}", line);
    }

    private void Add(string section, string grant, int line)
    {
        try
        {
            SessionGrant.Parse(grant);
            _sections[section].Add(grant);
        }
        catch (WetwareOptionsException) when (_isStored && LimitsBeforeUnits.Read(grant) is { } plain && plain != grant)
        {
            Add(section, plain, line);
        }
        catch (WetwareOptionsException failure)
        {
            throw new WetwareOptionsException($"{_source}:{line}: {failure.Message}");
        }
    }

    private void Require(bool holds, int line, string what)
    {
        if (!holds)
        {
            throw new WetwareOptionsException($"{_source}:{line}: {what}");
        }
    }
}
