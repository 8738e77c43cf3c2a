//! Encodes a text in the ways that editors and shells save it: UTF-16, byte order marks, CRLF.

/// Returns the text in UTF-16, little-endian, without a byte order mark.
pub fn utf16(text: &str) -> Vec<u8> {
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

/// Returns files with the lines of `text`, in other encodings and with other line ends than LF.
pub fn in_all_encodings(text: &str) -> [Vec<u8>; 5] {
    let big_endian = |text: &str| text.encode_utf16().flat_map(u16::to_be_bytes).collect();
    let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    [
        text.replace('\n', "\r").into(),
        // Files of one line each, concatenated.
        text.replace('\n', "\n\u{feff}").into(),
        utf16(&windows),
        big_endian(&windows),
        windows.into(),
    ]
}

/// Returns files with this line that cannot be decoded, each with the message about it.
pub fn undecodable(line: &str) -> [(Vec<u8>, String); 5] {
    let line = format!("\u{feff}{line}\r\n");
    let utf32 = line.chars().map(u32::from).flat_map(u32::to_le_bytes);
    let invalid_utf16 =
        "line 2: the file begins as UTF-16, but this line is not valid UTF-16. Save it as UTF-8.";
    let nul_bytes = |number: usize| {
        format!(
            "line {number}: the line has NUL bytes, like UTF-32, or UTF-16 without a byte order mark. \
             Save the whole file as UTF-8."
        )
    };
    [
        (utf32.collect(), nul_bytes(1)),
        (utf16(line.trim_start_matches('\u{feff}')), nul_bytes(1)),
        ([utf16(&line), vec![b'#']].concat(), invalid_utf16.into()),
        ([utf16(&line), vec![0, 0xd8]].concat(), invalid_utf16.into()),
        ([line.as_bytes(), &utf16(&line)].concat(), nul_bytes(2)),
    ]
}
