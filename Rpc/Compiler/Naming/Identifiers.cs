using System.Text;

namespace Wetware.Compiler.Naming;

/// <summary>Converts names of schemas and files to C# identifiers.</summary>
internal static class Identifiers
{
    private static readonly HashSet<string> Keywords =
    [
        with(StringComparer.Ordinal),
        "abstract",
        "as",
        "base",
        "bool",
        "break",
        "byte",
        "case",
        "catch",
        "char",
        "checked",
        "class",
        "const",
        "continue",
        "decimal",
        "default",
        "delegate",
        "do",
        "double",
        "else",
        "enum",
        "event",
        "explicit",
        "extern",
        "false",
        "finally",
        "fixed",
        "float",
        "for",
        "foreach",
        "goto",
        "if",
        "implicit",
        "in",
        "int",
        "interface",
        "internal",
        "is",
        "lock",
        "long",
        "namespace",
        "new",
        "null",
        "object",
        "operator",
        "out",
        "override",
        "params",
        "private",
        "protected",
        "public",
        "readonly",
        "ref",
        "return",
        "sbyte",
        "sealed",
        "short",
        "sizeof",
        "stackalloc",
        "static",
        "string",
        "struct",
        "switch",
        "this",
        "throw",
        "true",
        "try",
        "typeof",
        "uint",
        "ulong",
        "unchecked",
        "unsafe",
        "ushort",
        "using",
        "virtual",
        "void",
        "volatile",
        "while",
        // Contextual keywords that cause errors as the name of a type or parameter.
        "async",
        "await",
        "dynamic",
        "field",
        "file",
        "nameof",
        "record",
        "required",
        "scoped",
        "unmanaged",
        "value",
        "var",
        "where",
        "yield",
    ];

    /// <summary>
    /// Converts a name to PascalCase, for a type or member. Any character that is not a letter or digit is dropped, and starts a new word.
    /// </summary>
    public static string Pascal(string name)
    {
        var result = new StringBuilder(name.Length);
        var upper = true;
        foreach (var c in name)
        {
            if (!char.IsAsciiLetterOrDigit(c))
            {
                upper = true;
                continue;
            }

            result.Append(upper ? char.ToUpperInvariant(c) : c);
            upper = false;
        }

        if (result.Length == 0 || char.IsAsciiDigit(result[0]))
        {
            result.Insert(0, '_');
        }

        return result.ToString();
    }

    /// <summary>The name of a parameter: the first letter is lower case, and keywords have the prefix @.</summary>
    public static string Camel(string name)
    {
        var pascal = Pascal(name);
        return Escape(char.ToLowerInvariant(pascal[0]) + pascal[1..]);
    }

    /// <summary>The name, with the prefix @ if it is a keyword.</summary>
    public static string Escape(string name) => Keywords.Contains(name) ? "@" + name : name;

    /// <summary>Whether a text is a valid identifier.</summary>
    public static bool IsIdentifier(string text) =>
        text is [not (>= '0' and <= '9'), ..] && !Keywords.Contains(text) && text.All(c => char.IsAsciiLetterOrDigit(c) || c == '_');

    /// <summary>The default namespace of a file: its name without folder and extension.</summary>
    public static string NamespaceOf(string path) => Pascal(Path.GetFileNameWithoutExtension(path));

    public static bool IsNamespace(string text) => Array.TrueForAll(text.Split('.'), IsIdentifier);
}
