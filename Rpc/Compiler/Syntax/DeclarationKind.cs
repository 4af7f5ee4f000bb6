namespace Wetware.Compiler.Syntax;

/// <summary>The kinds of declarations. Those before <see cref="Using"/> are targets of annotations, in the order of schema.capnp.</summary>
internal enum DeclarationKind
{
    File,
    Const,
    Enum,
    Enumerant,
    Struct,
    Field,
    Union,
    Group,
    Interface,
    Method,
    Param,
    Annotation,
    Using,
    ParamList,
    Stream,
}
