using System.Text;

namespace Wetware.Types.Tests;

/// <summary>Writes the C# of a generated type, and the class from which the driver gets its values and probes.</summary>
internal sealed class SourceWriter(TypeSpec spec)
{
    /// <summary>What all generated types can use.</summary>
    public const string Prelude = """
        global using System;
        global using System.Collections.Concurrent;
        global using System.Collections.Generic;
        global using System.Collections.Immutable;
        global using System.Diagnostics;
        global using System.Linq;
        global using System.Numerics;
        global using System.Text;
        global using System.Text.Json.Serialization;
        namespace Generated;
        public sealed class NoDataAttribute : Attribute;
        public sealed record Envelope<T>(string To, T Content);
        public sealed class Other { public required int Own { get; init; } }
        public interface ISized { int Size { get; set; } }
        public sealed class Explicit : ISized { «[JsonInclude] »int ISized.Size { get; set; } }
        public sealed class Observed
        {
            «[JsonInclude] »private int _changes;
            public Observed() => Items.CollectionChanged += (_, _) => _changes++;
            public System.Collections.ObjectModel.ObservableCollection<int> Items { get; } = [];
            public int Add(int n) { Items.Add(n); return _changes; }
        }
        public sealed class Helper { public static readonly List<int> None = []; public List<int> Items { get; } = []; }
        public sealed class Named : List<int> { public string? Name { get; set; } }
        public class Hidden { «[JsonPropertyName("Hidden.Size")] »public int Size { get; set; } }
        public class Overridden { public virtual int Level { get; set; } }
        public sealed class Hides : Hidden { public new int Size { get; set; } }
        public sealed class Overrides : Overridden { public override int Level { get; set; } }
        public sealed class Case(bool ignores) : IEqualityComparer<string>
        {
            public bool Equals(string? a, string? b) => string.Equals(a, b, ignores ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal);
            public int GetHashCode(string a) => StringComparer.OrdinalIgnoreCase.GetHashCode(a);
        }
        public sealed class AnyCase : IEqualityComparer<string>
        {
            public bool Equals(string? a, string? b) => StringComparer.OrdinalIgnoreCase.Equals(a, b);
            public int GetHashCode(string a) => StringComparer.OrdinalIgnoreCase.GetHashCode(a);
        }
        """;

    private bool IsStruct => spec.Kind is TypeKind.Struct or TypeKind.RecordStruct;

    private Ancestry Ancestry => IsStruct ? Ancestry.None : spec.Ancestry;

    private bool IsGeneric => spec.IsGeneric && spec.Members[0].Form.Only is null && !HasBaseMember;

    private bool HasBaseMember =>
        Ancestry is not (Ancestry.None or Ancestry.Interface) && !spec.Members[0].Form.NeedsConstructor && !spec.IsGeneric;

    private bool HasKey => spec.Hashing != Hashing.None;

    private string Name => $"Type{spec.Id}";

    private string Closed => IsGeneric ? $"{Name}<{TypeOf(spec.Members[0])}>" : Name;

    private string Declared => Ancestry is Ancestry.None or Ancestry.Inherits ? Closed : $"Base{spec.Id}";

    /// <summary>The constructor's members. With <see cref="Creation.Empty"/>, they get their values from a second, internal one.</summary>
    private MemberSpec[] Arguments => Array.FindAll(spec.Members, static one => one.Form.NeedsConstructor);

    public string Write()
    {
        var (container, wrap, unwrap) = spec.Container switch
        {
            Container.List => ($"List<{Declared}>", "[v]", "c[0]"),
            Container.Array => ($"{Declared}[]", "[v]", "c[0]"),
            Container.DictionaryValue => ($"Dictionary<string, {Declared}>", "new() { [\"k\"] = v }", "c[\"k\"]"),
            Container.Set => ($"Envelope<HashSet<{Declared}>>", "new(\"a\", [v])", "c.Content.Single()"),
            Container.DictionaryKey => (
                $"Envelope<Dictionary<{Declared}, int>>",
                "new(\"a\", new() { [v] = 1 })",
                "c.Content.Keys.Single()"
            ),
            Container.Record => ($"Envelope<{Declared}>", "new(\"a\", v)", "c.Content"),
            Container.Twice => ($"List<{Declared}>", "[v, v]", "c[1]"),
            Container.Memory => ($"ReadOnlyMemory<{Declared}>", "new([v])", "c.Span[0]"),
            Container.Union or Container.ClassifiedUnion => ("Either", "new(v)", "c.Value"),
            _ => (Declared, "v", "c"),
        };
        var union = spec.Container switch
        {
            Container.Union => $"public union Either({Declared}, string);",
            Container.ClassifiedUnion =>
                $"[JsonUnion(TypeClassifier = typeof(JsonUnionTypeStructuralClassifier))] public union Either(Other, {Declared});",
            _ => "",
        };
        var finds = spec.Container switch
        {
            Container.Set when HasKey => $"(\"Type{spec.Id} found\", () => c.Content.Contains({Closed}.Create(n, s))),",
            Container.DictionaryKey when HasKey => $"(\"Type{spec.Id} found\", () => c.Content.ContainsKey({Closed}.Create(n, s))),",
            _ => "",
        };
        return $$"""
            namespace Generated.Of{{spec.Id}};
            {{WriteTypes()}}
            {{union}}
            public static class {{spec.Case}}
            {
                public static {{container}} Make(int n, string s) { {{Declared}} v = {{Closed}}.Create(n, s); return {{wrap}}; }
                public static (string, Func<object?>)[] Probe({{container}} c, int n, string s) => [{{finds}} {{WriteProbes(unwrap, "")}}];
            }
            """;
    }

    private static string TypeOf(MemberSpec member) => member.IsInUnion ? $"Union{member.Id}" : CaseOf(member);

    /// <summary>The type of a member, or of the case that its union holds.</summary>
    private static string CaseOf(MemberSpec member) =>
        Edit(
            member,
            member.Nested is { } inner
                ? new SourceWriter(inner).Declared
                : member.Value.Type.Replace("#", $"{member.Id}", StringComparison.Ordinal)
        );

    private static string ValueOf(MemberSpec member)
    {
        var value = member.Nested is { } inner
            ? $"{new SourceWriter(inner).Closed}.Create(n, s)"
            : member.Value.Make.Replace("#", $"{member.Id}", StringComparison.Ordinal);
        return member.IsInUnion ? $"new {TypeOf(member)}(({CaseOf(member)})({value}))" : value;
    }

    private static string Edit(MemberSpec member, string source) =>
        member.Edits.Aggregate(source, static (text, edit) => text.Replace(edit.Old, edit.New, StringComparison.Ordinal));

    private static string Fill(MemberSpec member, string template, string type = "", string value = "") =>
        Edit(member, template.Replace("#", $"{member.Id}", StringComparison.Ordinal))
            .Replace("@", type, StringComparison.Ordinal)
            .Replace("$", value, StringComparison.Ordinal);

    /// <summary>The probes of an object, and those of the generated types in its members.</summary>
    /// <param name="source">The expression of the object.</param>
    /// <param name="path">The id of the member that holds it, if it is nested.</param>
    private string WriteProbes(string source, string path)
    {
        var typed = $"(({Closed})(object){source}!)";
        var hash = HasKey ? $"(\"{path}{Name} hash\", () => {typed}.GetHashCode() == {Closed}.Create(n, s).GetHashCode())," : "";
        var index = spec.HasCallback ? $"(\"{path}{Name} index\", () => {typed}.Indexed{spec.Id}(0))," : "";
        var own = spec.Members.Select(one => $"(\"{path}{one.Id}\", () => {{ var v = {typed}; return {Fill(one, one.Form.Probe)}; }}),");
        var nested =
            from one in spec.Members
            where one is { Nested: not null, Form.Probe: "v.P#" or "v.Get#(0)", Form.IsCollection: false }
            let held = typed + Fill(one, one.Form.Probe)[1..] + (one.IsInUnion ? ".Value" : "")
            select new SourceWriter(one.Nested!).WriteProbes(held, $"{one.Id} ");
        return string.Join(' ', [hash, index, .. own, .. nested]);
    }

    private string OwnTypeOf(MemberSpec member) => IsGeneric && member == spec.Members[0] ? "T" : TypeOf(member);

    private string WriteTypes()
    {
        var source = new StringBuilder();
        foreach (var member in spec.Members)
        {
            source.AppendLine(member.Nested is { } inner ? new SourceWriter(inner).WriteTypes() : "");
            source.AppendLine(
                member.Value.Type.Contains('#', StringComparison.Ordinal)
                    ? Edit(member, $"public enum Enum{member.Id} {{ {member.EnumMembers} }}")
                    : ""
            );
            if (member.IsInUnion)
            {
                source.AppendLine($"public union {TypeOf(member)}({CaseOf(member)}, {(CaseOf(member) == "bool" ? "string" : "bool")});");
            }
        }

        var keyword = spec.Kind switch
        {
            TypeKind.SealedClass => "sealed class",
            TypeKind.Class => "class",
            TypeKind.Record => "record",
            TypeKind.Struct => "struct",
            _ => "record struct",
        };
        string[] bases =
        [
            .. Ancestry == Ancestry.None ? [] : new[] { $"Base{spec.Id}" },
            .. spec.HasCallback ? new[] { "IJsonOnDeserialized" } : [],
        ];
        var own = spec.Members.Skip(HasBaseMember ? 1 : 0).ToArray();
        var callback = $$"""
            «[JsonIgnore] »private Dictionary<int, int> _index{{spec.Id}} = [];
            public void OnDeserialized() => _index{{spec.Id}}.Add(0, 7);
            public int Indexed{{spec.Id}}(int key) => _index{{spec.Id}}[key];
            """;
        return source
            .AppendLine(WriteBase())
            .Append(
                $$"""
                public {{keyword}} {{Name}}{{(IsGeneric ? "<T>" : "")}} {{(bases.Length > 0 ? ":" : "")}} {{string.Join(", ", bases)}}
                {
                    {{string.Join("\n    ", own.Select(one => Fill(one, one.Form.Declaration, OwnTypeOf(one))))}}
                    {{WriteConstructors(own)}}
                    {{WriteEquality()}}
                    {{(spec.HasCallback ? callback : "")}}
                }
                """
            )
            .ToString();
    }

    private string WriteBase()
    {
        var keyword = spec.Kind == TypeKind.Record ? "record" : "class";
        var first = spec.Members[0];
        var body = HasBaseMember
            ? $"{Fill(first, first.Form.Declaration, TypeOf(first))} internal void FillBase(int n, string s) {{ {Fill(first, first.Form.Assignment, "", ValueOf(first))} }}"
            : "";
        var type = $"{keyword} Base{spec.Id} {{ {body} }}";
        return Ancestry switch
        {
            Ancestry.None => "",
            Ancestry.Interface => $"public interface Base{spec.Id};",
            Ancestry.Inherits => $"public {type}",
            Ancestry.ConcreteBase => $"«[JsonDerivedType(typeof({Closed}), \"{Name}\")] »public {type}",
            Ancestry.Listed => $"[JsonDerivedType(typeof({Closed}), \"listed\")] public abstract {type}",
            Ancestry.SiblingListed =>
                $"[JsonDerivedType(typeof(Sibling{spec.Id}), \"sibling\")] public abstract {type} public {keyword} Sibling{spec.Id} : Base{spec.Id};",
            Ancestry.Namesake =>
                $"public abstract {type} public static class Bills{spec.Id} {{ public {keyword} {Name} : Base{spec.Id} {{ public int Own {{ get; set; }} }} }}",
            _ => $"public abstract {type}",
        };
    }

    private string WriteConstructors(MemberSpec[] own)
    {
        var prefix = spec.Creation == Creation.OtherNames ? "arg" : "p";
        List<(string Parameter, string Argument, string Statement)> parts =
        [
            .. from one in Arguments
            let name = Edit(one, $"{prefix}{one.Id}")
            let audit = one.Value == ValueForm.Text && one is { Nested: null, IsInUnion: false } ? Audit(name) : ""
            select ($"{OwnTypeOf(one)} {name}", Cast(one), audit + Fill(one, one.Form.Assignment, "", name)),
        ];
        if (HasKey)
        {
            var name = spec.Creation == Creation.OtherNames ? "text" : $"key{spec.Id}";
            var hash = spec.Hashing == Hashing.InConstructor ? $"_hash{spec.Id} = HashCode.Combine({name});" : "";
            parts.Add(($"string {name}", "\"x\" + s", $"{Audit(name)} Key{spec.Id} = {name}; {hash}"));
        }

        if (spec.Creation == Creation.OtherNames)
        {
            parts.Add(("string origin", "\"x\"", Audit("origin")));
        }

        var access = spec.Creation switch
        {
            Creation.Private when !IsStruct || parts.Count > 0 => "private",
            Creation.Empty when parts.Count > 0 => "internal",
            _ => "public",
        };
        var views = string.Concat(Arguments.Select(one => Fill(one, one.Form.InEachConstructor, "")));
        var second = spec.Creation switch
        {
            _ when parts.Count == 0 => "",
            Creation.Empty => $"public {Name}() {{ «{views}» }}",
            Creation.Two when !IsStruct => $"private {Name}() {{ «{views}» }}",
            Creation.OtherNames when !IsStruct => $"«private {Name}() {{ {views} }}»",
            _ => "",
        };
        var fills = own.Except(Arguments).Select(one => Fill(one, one.Form.Assignment, "", Cast(one)));
        var self = IsGeneric ? $"{Name}<T>" : Name;
        return $$"""
            {{access}} {{Name}}({{string.Join(", ", parts.Select(static one => one.Parameter))}}) { {{string.Join(
                ' ',
                parts.Select(static one => one.Statement)
            )}} }
                {{second}}
                private void Fill(int n, string s) { {{(HasBaseMember ? "FillBase(n, s);" : "")}} {{string.Join(' ', fills)}} {{(
                spec.HasCallback ? "OnDeserialized();" : ""
            )}} }
                internal static {{self}} Create(int n, string s) { var v = new {{self}}({{string.Join(
                ", ",
                parts.Select(static one => one.Argument)
            )}}); v.Fill(n, s); {{(HasKey ? "_ = v.GetHashCode();" : "")}} return v; }
            """;

        string Cast(MemberSpec one) => OwnTypeOf(one) == "T" ? $"(T)(object)({TypeOf(one)})({ValueOf(one)})" : ValueOf(one);

        // Each real text starts with an x.
        static string Audit(string name) =>
            $"if ((object?){name} is not (string and ['x', ..])) {{ AppContext.SetData(\"invented\", true); }} ";
    }

    private string WriteEquality()
    {
        var (key, hash, done) = ($"Key{spec.Id}", $"_hash{spec.Id}", $"_done{spec.Id}");
        var self = IsGeneric ? $"{Name}<T>" : Name;
        var equals = spec.Kind switch
        {
            TypeKind.Record => $"public virtual bool Equals({self}? other) => other?.{key} == {key};",
            TypeKind.RecordStruct => $"public bool Equals({self} other) => other.{key} == {key};",
            _ => $"public override bool Equals(object? other) => other is {self} same && same.{key} == {key};",
        };
        var hashes = spec.Hashing switch
        {
            Hashing.Cached => $"[NoData] private int? {hash}; public override int GetHashCode() => {hash} ??= HashCode.Combine({key});",
            Hashing.CachedWithFlag =>
                $"[NoData] private int {hash}; [NoData] private bool {done}; public override int GetHashCode() {{ if (!{done}) {{ {hash} = 17 * {key}.GetHashCode(); {done} = true; }} return {hash}; }}",
            Hashing.InConstructor => $"[NoData] private readonly int {hash}; public override int GetHashCode() => {hash};",
            _ => $"public override int GetHashCode() => {key}.GetHashCode();",
        };
        return HasKey ? $"public string {key} {{ get; }} = \"\"; {equals} {hashes}" : "";
    }
}
