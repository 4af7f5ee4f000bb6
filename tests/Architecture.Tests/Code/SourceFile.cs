using Microsoft.CodeAnalysis;

namespace Wetware.Architecture.Tests.Code;

/// <summary>A source file and its syntax.</summary>
internal sealed record SourceFile(string FullPath, string Root, SyntaxTree Tree)
{
    /// <summary>The path from the root of the repository, with slashes.</summary>
    public string Path { get; } = System.IO.Path.GetRelativePath(Root, FullPath).Replace('\\', '/');
}
